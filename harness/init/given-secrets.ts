/**
 * Moves the secrets in the options of `init` into environment variables, so that the target file can be committed. It
 * sets each variable, so the rest of `init` reads a secret in the same way as a later run.
 */
import { bodyText, headerOf } from "../api/target/direct-target.ts";
import { isMap } from "../core/json.ts";
import { variableFor, withCredentialsMoved } from "../http/curl/credentials.ts";
import type { Sample } from "../http/samples/sample.ts";
import { keepSecret, keptSecrets, passwordIn, SECRET_CHARACTERS_MIN } from "../model/target/secrets.ts";
import { projectText } from "../service/machine/files.ts";
import { isUsualPassword, keepShellSecrets, secretFinder } from "../target-file/env-secrets.ts";
import { isExpanded, namedWordsIn, variableAt } from "./command-words.ts";
import type { InitOptions } from "./options.ts";
import { processesOf } from "./project/processes.ts";
import type { Service } from "./start/service.ts";

const NO_REQUEST: Sample = { method: "POST", path: "/", headers: {}, body: "" };
/** A shorter secret is not sought in other values, where its letters may occur by chance. */
const REPEATED_CHARACTERS_MIN = 6;

export class GivenSecrets {
  readonly #secretsIn: ReturnType<typeof secretFinder>;
  /** The value of each variable, and the place from which it came. */
  readonly #moved = new Map<string, { readonly value: string; readonly place: string }>();
  /** The variables that a command reads. */
  readonly #ofCommands = new Set<string>();

  /** `directory` has the project, whose own words are no secrets. */
  constructor(directory = process.cwd()) {
    this.#secretsIn = secretFinder(directory);
    keepShellSecrets(directory);
  }

  /** One note for each variable, or only for each that the target file `text` uses. */
  notes(text?: string): readonly string[] {
    return [...this.#moved]
      .filter(([name]) => text?.includes(`\${env:${name}}`) ?? true)
      .map(([name, { place }]) => `the file holds no credentials: set ${name} to ${place} before a run`);
  }

  printNotesOn(path: string): void {
    for (const note of this.notes(projectText(path))) process.stderr.write(`${note}\n`);
  }

  async outOfOptions(options: InitOptions): Promise<InitOptions> {
    const body = options.body === undefined ? undefined : await bodyText(options.body);
    // The first pass finds the secrets. The second also replaces each in the options that do not mark it as one.
    this.#changed(options, body);
    const changed = this.#changed(options, body);
    // A command cannot hold `${env:NAME}`. In `start.env`, it makes a run demand the variable and hide its value.
    const more = options.url ? [] : [...this.#ofCommands].map((name) => `${name}=\${env:${name}}`);
    const env = [...new Set([...(changed.env ?? []), ...more])];
    return { ...options, ...changed, ...(env.length > 0 && { env }) };
  }

  /** `init` copies the commands of a Procfile or a compose file, which may hold a password. */
  outOfService(service: Service): Service {
    const { web, migrate, workers } = processesOf(service.project.files);
    const lines = [web, migrate, ...Object.values(workers)].flatMap((line) => line ?? []);
    const own = new Set(lines.flatMap((line) => this.#secretsOfCommand(line)).map(({ secret }) => secret));
    const before = new Set(this.#ofCommands);
    const changed = (step: unknown): unknown => {
      if (isMap(step)) return Object.fromEntries(Object.entries(step).map(([name, one]) => [name, changed(one)]));
      const isCopied = typeof step === "string" && [...own].some((secret) => step.includes(secret));
      return isCopied ? this.#inCommand(step, "command", "a command of the project") : step;
    };
    const commands = Object.entries(service.steps).filter(([key]) => /^(command|migrate|prepare|beside)$/.test(key));
    const steps = { ...service.steps, ...Object.fromEntries(commands.map(([key, step]) => [key, changed(step)])) };
    const added = [...this.#ofCommands].filter((name) => !before.has(name));
    const variables = [...service.variables, ...added.map((name) => ({ name, value: `\${env:${name}}` }))];
    return { ...service, steps, variables };
  }

  /** `keyHeader` is the header of the idempotency key, which is no credential. */
  outOfRequest(given: Sample, keyHeader = ""): Sample {
    const sample = withCredentialsMoved(
      given,
      keyHeader,
      (value, name, place) => `\${env:${this.#variable(value, name, place)}}`,
    );
    const headers = Object.entries(sample.headers).map(([name, value]) => {
      const isKey = name === keyHeader.toLowerCase() || /idempot/i.test(name);
      const isRandom = !isKey && /^[\w+/=-]+$/.test(value) && this.#secretsIn([name, value]).includes(value);
      return [name, this.#replaced(value, isRandom ? [value] : [], name, `the header ${name}`)];
    });
    return {
      ...sample,
      headers: Object.fromEntries(headers),
      path: this.#replaced(sample.path, [], "url", "the secret in the path"),
      body: this.#replaced(sample.body, [], "body", "the secret in the body"),
    };
  }

  #changed(options: InitOptions, body: string | undefined): InitOptions {
    const { header, request, ready, env, url, database, dependency, worker, keyHeader } = options;
    const commands = (["start", "migrate", "prepare", "recordCommand"] as const).flatMap((key) => {
      const flag = key === "recordCommand" ? "record-command" : key;
      return options[key] === undefined ? [] : [[key, this.#inCommand(options[key], flag)]];
    });
    const cleanBody = body && this.outOfRequest({ ...NO_REQUEST, body }).body;
    return {
      ...(header && { header: header.map((line) => this.#inHeader(line, keyHeader)) }),
      ...(request && { request: request.map((line) => this.#inRequestLine(line)) }),
      ...(ready && { ready: this.#inRequestLine(ready) }),
      ...(cleanBody && cleanBody !== body && { body: cleanBody }),
      ...(env && { env: env.map((line) => this.#inPair(line, "env")) }),
      ...(dependency && { dependency: dependency.map((line) => this.#inPair(line, "dependency")) }),
      ...(url && { url: url.map((one) => this.#inValue("url", one, "--url")) }),
      ...(database && { database: this.#inValue("database", database, "--database") }),
      ...(worker && { worker: worker.map((one) => this.#inCommand(one, "worker")) }),
      ...Object.fromEntries(commands),
    };
  }

  #inHeader(line: string, keyHeader: string | undefined): string {
    const [name, value] = headerOf(line);
    const { headers } = this.outOfRequest({ ...NO_REQUEST, headers: { [name.toLowerCase()]: value } }, keyHeader);
    return `${name}: ${headers[name.toLowerCase()]}`;
  }

  #inRequestLine(line: string): string {
    return line.replace(/\/\S*/, (path) => this.outOfRequest({ ...NO_REQUEST, path }).path);
  }

  #inPair(line: string, flag: string): string {
    const [name = "", value] = line.split(/=(.*)/s);
    return value === undefined ? line : `${name}=${this.#inValue(name, value, `--${flag} ${name}`)}`;
  }

  #inValue(name: string, value: string, option: string): string {
    const secrets = this.#secretsOf(name, value);
    // The service's own URL is parsed before its variables are read, so it cannot be one variable.
    const parts = option === "--url" && secrets.includes(value) ? passwordIn(value) : secrets;
    return this.#replaced(value, parts, name, `the ${parts.includes(value) ? "value of" : "secret in"} ${option}`);
  }

  /** A URL is a secret as a whole if its password is a word that reports must show elsewhere. */
  #secretsOf(name: string, value: string): readonly string[] {
    const found = this.#secretsIn([name, value]);
    const [password = ""] = passwordIn(value);
    const isWhole = password !== "" && !found.includes(password) && !isUsualPassword(password);
    const all = isWhole ? [value] : found.filter((one) => value.includes(one));
    // A value such as `Basic …` holds its password only in encoded form.
    return (all.length === 0 && found.length > 0 ? [value] : all).filter((one) => !one.includes("${"));
  }

  #secretsOfCommand(command: string): readonly { readonly name: string; readonly secret: string }[] {
    return namedWordsIn(command).flatMap(([name, value]) =>
      this.#secretsOf(name, value).map((secret) => ({ name, secret })),
    );
  }

  #inCommand(command: string, flag: string, source = `--${flag}`): string {
    const named = this.#secretsOfCommand(command);
    const bearers = command.match(/(?<=\b(Bearer|Basic) )[\w.~+/=-]{8,}/g) ?? [];
    return this.#eachSecret(command, [...named.map(({ secret }) => secret), ...bearers], (secret, at) => {
      if (isExpanded(command, at, secret)) return secret;
      const { name = "path" } = named.find((one) => one.secret === secret) ?? {};
      const isNamed = name !== "path" && name !== "argument";
      const place = `the secret ${isNamed ? `of ${name} ` : ""}in ${source}`;
      const variable = this.#variable(secret, isNamed ? name : flag, place);
      this.#ofCommands.add(variable);
      return variableAt(command, at, secret, variable);
    });
  }

  #replaced(text: string, secrets: readonly string[], name: string, place: string): string {
    return this.#eachSecret(text, secrets, (secret) => `\${env:${this.#variable(secret, name, place)}}`);
  }

  /** Replaces `secrets`, and also those of the shell and of the other options. Placeholders stay. */
  #eachSecret(text: string, secrets: readonly string[], replace: (secret: string, at: number) => string): string {
    const known = [...keptSecrets().inherited, ...[...this.#moved.values()].map(({ value }) => value)];
    const escaped = (one: string): string => one.replace(/\W/g, "\\$&");
    const sought = [...secrets, ...known.filter(({ length }) => length >= REPEATED_CHARACTERS_MIN)]
      .filter((one) => one.length >= SECRET_CHARACTERS_MIN && text.includes(one))
      .sort((one, other) => other.length - one.length)
      .map((one) => (secrets.includes(one) ? escaped(one) : `(?<![a-zA-Z\\d])${escaped(one)}(?![a-zA-Z\\d])`));
    const pattern = new RegExp(["(\\$\\{[^}]*\\})", ...sought].join("|"), "g");
    return text.replace(
      pattern,
      (found, placeholder: string | undefined, at: number) => placeholder ?? replace(found, at),
    );
  }

  #variable(value: string, name: string, place: string): string {
    const [moved] = [...this.#moved].find(([, one]) => one.value === value) ?? [];
    if (moved !== undefined) return moved;
    const variable = variableFor(value, name, process.env);
    this.#moved.set(variable, { value, place });
    process.env[variable] = value;
    keepSecret([value]);
    return variable;
  }
}
