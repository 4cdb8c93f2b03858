/**
 * Finds the secrets in the variables that a program gets: those of the shell, and those of its env files. The program
 * may repeat one in its log or a response.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { orElse } from "../core/or-else.ts";
import { snakeCased } from "../core/snake-cased.ts";
import { isLongEnough, keepInherited, keepSecret } from "../model/target/secrets.ts";
import type { TargetFile } from "../model/target/target.ts";
import { ProjectFiles } from "../service/source/project-files.ts";
import { assignmentsIn, ENV_FILE, SAMPLE } from "./text/env-text.ts";
import { decodedText } from "./text/text-encoding.ts";
import { namesSecret, secretsInVariable } from "./variable-secrets.ts";

type Variable = readonly [name: string, value: string];

/** Shorter values are hidden only where a log names them as secrets, because they also occur by chance. */
const CHARACTERS_MIN = 6;
/** The same holds for common tutorial passwords, which are also words in statements and messages. */
const USUAL =
  /^(postgres(ql)?|mariadb|rabbitmq|mongodb|localhost|password|secret|example|default|development|testing|idemproof)$/i;
/** Matches a value that could also be the name of a route, a table, or a field. */
const WORDS = /^([A-Z]?[a-z]+([_-][a-z]+)*|[A-Z]+(_[A-Z]+)*)$/;
/** Matches more such names, as in `KEY_FIELD=requestId`, for a variable that only may hold a secret. */
const NAME = /^[a-z_./-]+$/i;
/** These variables hold names that a report shows. A password often equals one of them. */
const PUBLIC_NAME = /(name|db|database|user|branch|ref)$|^(home|path|tmpdir)$/;
const NAMED_FILE =
  /(?:--env-file(?:-if-exists)?[= ]|\bsource |\bdotenv -[ef] |dotenv_config_path\W{1,3}?(?=[\w./]))([\w./-]+)/gi;

/** Registers the secrets that the commands of a target can see. */
export function keepTargetSecrets({ name, operations, start }: TargetFile, directory: string): void {
  const own = resolve(directory, start?.directory ?? ".");
  if (start === undefined) keepShellSecrets(own, [name, operations]);
  else keepSecretsAround(own, pathsOf(own, start, directory, start.compose?.envFile), [name, operations]);
}

/** Registers the secrets that a program in `directory` can see. The words of its `settings` stay readable. */
export function keepProgramSecrets(directory: string, settings: unknown): void {
  keepSecretsAround(directory, pathsOf(directory, settings), settings);
}

/** For a service whose code is not known. Plain words stay readable, because any of them may be a route or a table. */
export function keepShellSecrets(directory: string, settings: unknown = null): void {
  const secrets = shellVariables().flatMap(secretFinder(directory, settings));
  keepInherited(secrets.filter((one) => !WORDS.test(one)));
}

function keepSecretsAround(directory: string, envFiles: readonly string[], settings: unknown): void {
  const texts = envFiles.map(textAt);
  const inFiles = texts.flatMap(assignmentsIn);
  const secretsIn = secretFinder(directory, settings, inFiles);
  // Search the whole text too, because an unquoted private key is not parsed as one assignment.
  const keys = texts.flatMap((text) => text.match(/-----BEGIN.*?-----END/gs) ?? []).map((key) => ["", key] as const);
  keepSecret([...inFiles, ...keys].flatMap(secretsIn));
  keepInherited(shellVariables().flatMap(secretsIn));
}

function shellVariables(): readonly Variable[] {
  return Object.entries(process.env).map(([name, value = ""]) => [name, value]);
}

/** The finder omits each value whose redaction would garble a name, a path, a route, or a word that the judge needs. */
export function secretFinder(directory: string, settings: unknown = null, inFiles: readonly Variable[] = []) {
  const names = [...shellVariables(), ...inFiles].filter(
    ([name, value]) => PUBLIC_NAME.test(snakeCased(name)) && secretsInVariable(name, value).length === 0,
  );
  const shown = [directory, ...names.map(([, value]) => value)].join("\n");
  const described = JSON.stringify(settings);
  const project = new ProjectFiles(directory);
  return ([name, value]: Variable): readonly string[] =>
    secretsInVariable(name, value).filter((one) => {
      if (one.length < CHARACTERS_MIN || !isLongEnough(one) || USUAL.test(one) || shown.includes(one)) return false;
      const mayBeWord = WORDS.test(one) || (one === value && !namesSecret(name) && NAME.test(one));
      if (mayBeWord) return !described.includes(one) && !isWordOf(project, one, name);
      return namesSecret(name) || !described.includes(one);
    });
}

/** Whether the password is a public default, such as `postgres`. */
export function isUsualPassword(password: string): boolean {
  return USUAL.test(password) || /^(root|guest|test|admin|mysql)$/.test(password);
}

/** A line that names the variable, or a password, does not count: it may hold the secret as a default. */
function isWordOf({ texts }: ProjectFiles, word: string, variable: string): boolean {
  const isUse = (line: string) => line.includes(word) && !line.includes(variable) && !/passw|:\/\/.*@/i.test(line);
  return texts.some(({ path, text }) => path.includes(word) || (text.includes(word) && text.split("\n").some(isUse)));
}

/** The env files of a program in the folder `own`. `directory` is the folder of its settings, which may list `others`. */
function pathsOf(
  own: string,
  settings: unknown,
  directory = own,
  others: string | readonly string[] = [],
): readonly string[] {
  // Search parent folders, as env file loaders do. Also search subfolders, because a project may keep the file in one
  // such as `config`.
  const folders = [directory, ".", "..", "../..", ...namesIn(own)].map((one) => resolve(own, one));
  const found = folders.flatMap((folder) =>
    namesIn(folder).flatMap((name) => (ENV_FILE.test(name) && !SAMPLE.test(name) ? resolve(folder, name) : [])),
  );
  const commands = JSON.stringify(settings) + textAt(resolve(own, "package.json"));
  const named = [...commands.matchAll(NAMED_FILE)].map(([, path = ""]) => path).concat(others);
  return [...new Set([...found, ...named.map((path) => resolve(own, path))])];
}

function namesIn(folder: string): readonly string[] {
  // The path is a file, or a folder that the service cannot read either.
  return orElse(() => readdirSync(folder), []);
}

function textAt(path: string): string {
  try {
    // Read only regular files, because `.env` may be a virtual environment or a password manager's pipe.
    const bytes = statSync(path).isFile() ? readFileSync(path) : Buffer.alloc(0);
    const text = decodedText(bytes);
    return (typeof text === "string" ? text : String(bytes)).replaceAll(/\r\n?/g, "\n");
  } catch {
    // The service cannot read this file either.
    return "";
  }
}
