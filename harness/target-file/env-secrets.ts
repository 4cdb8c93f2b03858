/**
 * Finds the secrets in a service's env files. The service may load them itself, and repeat one in its log or a
 * response. Ordinary settings are not redacted, because the judge needs values such as `eur` or a table name.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { orElse } from "../core/or-else.ts";
import { snakeCased } from "../core/snake-cased.ts";
import { secretsInMessage } from "../model/target/message-secrets.ts";
import { isLongEnough } from "../model/target/secrets.ts";
import type { TargetFile } from "../model/target/target.ts";
import { isSecretField, LIKELY_SECRET_VARIABLE, SECRET_VARIABLE } from "../model/text/secret-names.ts";
import { assignmentsIn, ENV_FILE, SAMPLE } from "./text/env-text.ts";
import { decodedText } from "./text/text-encoding.ts";

/** Shorter values are not redacted, because they also occur by chance. */
const CHARACTERS_MIN = 6;
const SETTING_NAME = /(^|_)(id|name|host|header|prefix|table|path|file|dir|ttl|model|version|bucket|queue|topic)$/;
/**
 * Matches values that look like ordinary settings: words, a number with its unit, a host, a path, or an email address.
 */
const SETTING = /^([a-z_ ,:-]+|[A-Z_]+|\d+[a-z]*|[a-z\d.@-]+\.[a-z]+(:\d+)?|[\d.:]+|\.*\/[a-z\d/._-]*)$/;
/** Matches alternating letters and digits, which do not occur in words. */
const RANDOM = /\d[a-z]+\d|[a-z]\d+[a-z]/i;
const RANDOM_CHARACTERS_MIN = 12;
/** Common tutorial passwords are not redacted, because they are also words in statements and messages. */
const USUAL = /^(postgres(ql)?|mariadb|rabbitmq|password|secret|example|default|development|testing)$/i;
const NAMED_FILE =
  /(?:--env-file(?:-if-exists)?[= ]|\bsource |\bdotenv -[ef] |dotenv_config_path\W{1,3}?(?=[\w./]))([\w./-]+)/gi;

export function envFileSecrets(file: TargetFile, directory: string): readonly string[] {
  const texts = pathsOf(file, directory).map(textAt);
  const variables = texts.flatMap(assignmentsIn).map(([name, value]) => ({ name: snakeCased(name), value }));
  const secrets = [
    ...variables.flatMap(({ name, value }) => [...(isSecret(name, value) ? [value] : []), ...partsOf(value)]),
    // Search the whole text too, because an unquoted private key is not parsed as one assignment.
    ...texts.flatMap((text) => text.match(/-----BEGIN.*?-----END/gs) ?? []).flatMap(partsOf),
  ];
  // These texts are never redacted. The judge needs the words of the requests, and a password often equals its
  // database's name.
  const readable = JSON.stringify([
    file.name,
    file.operations,
    variables.filter(({ name }) => /(name|db|user)$/.test(name)),
  ]);
  return secrets.filter(
    (one) => one.length >= CHARACTERS_MIN && isLongEnough(one) && !USUAL.test(one) && !readable.includes(one),
  );
}

function pathsOf({ start }: TargetFile, directory: string): readonly string[] {
  if (start === undefined) return [];
  const own = resolve(directory, start.directory ?? ".");
  // Search parent folders, as env file loaders do. Also search subfolders, because a project may keep the file in one
  // such as `config`.
  const folders = [directory, ".", "..", "../..", ...namesIn(own)].map((one) => resolve(own, one));
  const found = folders.flatMap((folder) =>
    namesIn(folder).flatMap((name) => (ENV_FILE.test(name) && !SAMPLE.test(name) ? resolve(folder, name) : [])),
  );
  const commands = JSON.stringify(start) + textAt(resolve(own, "package.json"));
  const named = [...commands.matchAll(NAMED_FILE)].map(([, path = ""]) => path).concat(start.compose?.envFile ?? []);
  return [...new Set([...found, ...named.map((path) => resolve(own, path))])];
}

function isSecret(name: string, value: string): boolean {
  if (/^\$\{\w+\}$|^[\w+:]+:\/\/|^-----BEGIN/.test(value)) return false;
  if (SECRET_VARIABLE.test(name) || (isSecretField(name) && name.endsWith("key"))) return true;
  if (SETTING_NAME.test(name) || SETTING.test(value)) return false;
  return isSecretField(name) || LIKELY_SECRET_VARIABLE.test(name) || isRandom(value);
}

/**
 * Finds secrets inside a value, including random parts of a URL's path. The host is not redacted, because the error
 * about a blocked connection shows it.
 */
function partsOf(value: string): readonly string[] {
  const path = /^https?:\/\/[^/]+([^?#]*)/.exec(value)?.[1] ?? "";
  return [...secretsInMessage({ body: value }), ...path.split("/").filter(isRandom)];
}

function isRandom(text: string): boolean {
  return text.length >= RANDOM_CHARACTERS_MIN && RANDOM.test(text);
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
