/**
 * Keeps secrets out of histories, logs, and reports. Secrets are passwords in URLs, the values of headers that identify
 * callers, and the secrets of environment variables. A value that is also a caller's name is public
 * already and stays readable. The reaper loads this file, so it imports no schema.
 */

import { hideInBugs } from "../../core/bug.ts";
import { parseJson } from "../../core/json.ts";
import { onceFor } from "../../core/once-for.ts";
import { orElse } from "../../core/or-else.ts";
import { namesIn } from "../../core/placeholder.ts";
import { isSecretName, LOGIN_COOKIE, LOGIN_SECRET, PUBLIC_HEADER, SECRET_HEADER } from "../text/secret-names.ts";
import type { Login } from "./caller.ts";
import type { Headers, Outcome } from "./operation.ts";
import { forgetSeen, hashed, withHashesAt, withoutSeen } from "./personal-data.ts";
import type { Setup } from "./setup.ts";
import { isShortSecret, type ShortSecret, withoutShortSecrets } from "./short-secrets.ts";
import { allSpellings, spellings } from "./spellings.ts";
import type { TargetFile } from "./target.ts";
import { forgetTokens, noteTokenNews, withoutTokens } from "./tokens.ts";

/** The minimum length of a secret. A shorter one would also match and redact unrelated text. */
export const SECRET_CHARACTERS_MIN = 4;
/** Shorter numbers are often amounts or counts. They are hidden only where the words around them show a secret. */
const SECRET_DIGITS_MIN = 8;
const JSON_WORDS = new Set(["true", "false", "null"]);
export const REDACTED = "[redacted]";
/** The minimum length of a secret cookie. Shorter ones hold settings, such as a language. */
export const SECRET_COOKIE_MIN = 16;
/**
 * Splits `Set-Cookie` headers that were joined with commas. Requires `name=` after the comma, to skip commas in dates.
 */
export const BETWEEN_COOKIES = /,\s+(?=[^\s;,=]+=)/;

export interface KeptSecrets {
  readonly named: readonly string[];
  readonly inherited: readonly string[];
}

/** The secrets from environment variables. The set is global, because the whole process shares the environment. */
const fromEnvironment = new Set<string>();

/** The secrets of the shell that no file names. */
const inherited = new Set<string>();
/** Caches `environmentSecrets` until a secret is added. */
let spelled: readonly string[] | undefined;

/** The secrets of all runs in this process. */
const ofRuns = new Set<string>();

hideInBugs((text) => redacted(text, longestFirst([...ofRuns, ...environmentSecrets()])));

export function keepSecret(values: readonly string[]): void {
  for (const value of values) for (const part of [value, ...hostsIn(value)]) fromEnvironment.add(part);
  spelled = undefined;
}

export function keepInherited(values: readonly string[]): void {
  for (const value of values) inherited.add(value);
  spelled = undefined;
}

/** What `keepSecret` and `keepInherited` got, for another process. */
export function keptSecrets(): KeptSecrets {
  return { named: [...fromEnvironment], inherited: [...inherited] };
}

/** Clears all known secrets. Tests share a process, and one test's secrets must not be redacted in the next. */
export function forgetSecrets(): void {
  fromEnvironment.clear();
  inherited.clear();
  spelled = undefined;
  ofRuns.clear();
  forgetTokens();
  forgetSeen();
}

/** The host of a secret URL, which messages may show without the rest. Loopback hosts are not secret. */
function hostsIn(value: string): readonly string[] {
  const { host = "", hostname = "" } = URL.canParse(value) ? new URL(value) : {};
  return /^(|localhost|127\.[\d.]+|\[::1\])$/.test(hostname) ? [] : [host, hostname];
}

/**
 * Registers a token as a secret. `response` is the login response, which may hold more secrets, such as a refresh
 * token.
 */
export function keepToken(token: string, response = ""): void {
  const found = [token, ...secretFields(parseJson(response))].filter(isLongEnough);
  for (const one of new Set(found.flatMap(spellings))) noteTokenNews({ token: one });
}

export function keepShortSecret(secret: ShortSecret): void {
  noteTokenNews(secret);
}

/**
 * Registers only session cookies as secrets. Other cookies may hold an order id that must stay readable in bodies and
 * rows. In headers, all cookie values are hidden.
 */
export function keepCookie(name: string, value: string): void {
  if (value.length >= SECRET_COOKIE_MIN && LOGIN_COOKIE.test(name)) keepToken(value);
}

/** Whether any request uses the `setup` value `name` in a credential header. */
export function isCredential({ callers, operations, related }: TargetFile, name: string): boolean {
  return Object.values(operations)
    .flatMap((operation) => [operation, ...Object.values(operation.setup ?? {})])
    .concat(Object.values(callers).flatMap(({ setup = {} }) => Object.values(setup)))
    .concat(requestsOfGroups(related))
    .flatMap(({ request }) => Object.entries(request.headers ?? {}))
    .some(([header, value]) => isSecretName(header, true) && namesIn(value).includes(name));
}

function secretFields(document: unknown): readonly string[] {
  if (typeof document !== "object" || document === null) return [];
  return Object.entries(document).flatMap(([name, value]) =>
    typeof value === "string" && LOGIN_SECRET.test(name) ? [value] : secretFields(value),
  );
}

function secretsOfLogin({ request: { headers, form, body, url = "" } }: Login): readonly string[] {
  const fields = typeof body === "string" ? (parseJson(body) ?? Object.fromEntries(new URLSearchParams(body))) : body;
  return [
    ...valuesOf(headers, (name) => SECRET_HEADER.test(name)),
    ...secretFields(form ?? fields),
    ...passwordIn(url),
  ];
}

/** Redacts the secrets from environment variables, for messages that are printed outside a run. */
export function withoutEnvironment(text: string): string {
  // `redacted` also hides tokens. A secret of the shell must not switch that on, or route names would depend on it.
  return (fromEnvironment.size === 0 ? replaced : redacted)(text, environmentSecrets());
}

export function environmentSecrets(): readonly string[] {
  spelled ??= longestFirst([...fromEnvironment, ...inherited].flatMap(allSpellings));
  return spelled;
}

/**
 * Lists all secrets of a target, longest first, in every encoding in which the service may echo them. `urls` are
 * additional URLs outside the target file, which may contain passwords.
 */
export function secretsOf(file: TargetFile, urls: readonly string[] = []): readonly string[] {
  const names = new Set(Object.keys(file.callers));
  const secrets = [...rawSecrets(file), ...urls.flatMap(passwordIn)]
    .filter((text) => isLongEnough(text) && !names.has(text))
    .flatMap(spellings)
    .concat(environmentSecrets());
  for (const secret of secrets) ofRuns.add(secret);
  return longestFirst(secrets);
}

function longestFirst(secrets: readonly string[]): readonly string[] {
  return [...new Set(secrets)].sort((one, other) => other.length - one.length);
}

function rawSecrets(file: TargetFile): readonly string[] {
  const { callers, operations, effects, totals, records, urls = [] } = file;
  const sources = [effects, totals, records].flatMap((source) => source ?? []);
  const credentials = Object.values(callers).flatMap(({ headers, also = [] }) => [
    headers,
    ...also.map((one) => one.headers),
  ]);
  return [
    ...credentials.flatMap((headers) => valuesOf(headers, (name) => !PUBLIC_HEADER.test(name))),
    ...Object.values(operations).flatMap(({ request }) =>
      valuesOf(request.headers, (name) => SECRET_HEADER.test(name)),
    ),
    ...Object.values(operations).flatMap(({ sign }) => (sign === undefined ? [] : [sign.secret])),
    ...Object.values(file.dependencies ?? {}).flatMap(({ webhook }) => webhook?.secret ?? []),
    ...sources.flatMap((source) => {
      if ("http" in source) return valuesOf(source.headers, (name) => !PUBLIC_HEADER.test(name));
      return "on" in source ? [source.on].flat().flatMap(passwordIn) : [];
    }),
    ...Object.values(callers).flatMap(({ login }) => (login === undefined ? [] : secretsOfLogin(login))),
    ...[...Object.values(callers), ...Object.values(operations)]
      .flatMap(({ setup = {} }) => Object.values(setup))
      .concat(requestsOfGroups(file.related))
      .flatMap(({ request }) => valuesOf(request.headers, (name) => isSecretName(name, true))),
    ...Object.values(file.rules ?? {})
      .flatMap((rule) => (typeof rule === "string" ? [] : (rule.on ?? [])))
      .flatMap(passwordIn),
    ...[...urls, file.tables?.on ?? []].flat().flatMap(passwordIn),
  ];
}

function valuesOf(headers: Headers | undefined, isSecret: (name: string) => boolean): readonly string[] {
  return Object.entries(headers ?? {}).flatMap(([name, value]) => (isSecret(name) ? partsOf(name, value) : []));
}

/** Returns a header's value and the parts that the service may echo separately, such as the token after `Bearer`. */
function partsOf(name: string, value: string): readonly string[] {
  const word = value.split(" ").at(-1) ?? "";
  const cookies = /cookie/i.test(name) ? value.split(";").map((one) => one.slice(one.indexOf("=") + 1).trim()) : [];
  const basic = /^basic /i.test(value) ? Buffer.from(word, "base64").toString("utf8") : "";
  // Without a password, the user name is the API key.
  return [value, word, ...cookies, basic, basic.slice(basic.indexOf(":") + 1) || basic.slice(0, -1)];
}

export function isLongEnough(text: string): boolean {
  const isNumber = /^\d+$/.test(text);
  return text.length >= (isNumber ? SECRET_DIGITS_MIN : SECRET_CHARACTERS_MIN) && !JSON_WORDS.has(text);
}

/** The password in a URL, as written there and decoded. */
export function passwordIn(url: string): string[] {
  const password = URL.canParse(url) ? new URL(url).password : "";
  // A lone percent sign cannot be decoded, so the password is taken literally.
  return orElse(() => [password, decodeURIComponent(password)], [password]);
}

/** The text with every secret replaced. */
export function redacted(whole: string, secrets: readonly string[]): string {
  return withoutShortSecrets(withoutSeen(replaced(withoutTokens(whole, REDACTED), secrets)), REDACTED);
}

function replaced(text: string, secrets: readonly string[]): string {
  return holdsAny(text, secrets) ? secrets.reduce((rest, one) => rest.replaceAll(one, standIn(one)), text) : text;
}

/**
 * Caches, for each list of secrets, those that contain no other secret. Searching for them is enough to show that a
 * text is clean. This saves time in load tests, where every request is checked ten times.
 */
const shortestOf = onceFor((secrets: readonly string[]) =>
  secrets.filter((one) => !secrets.some((other) => other !== one && one.includes(other))),
);

function holdsAny(text: string, secrets: readonly string[]): boolean {
  return shortestOf(secrets).some((secret) => text.includes(secret));
}

/** Returns the replacement for a secret. A number becomes nines, so that an unquoted JSON number stays valid. */
function standIn(secret: string): string {
  return /^\d+$/.test(secret) ? "9".repeat(secret.length) : REDACTED;
}

/**
 * Redacts request headers for the history. The headers that identify a user show the user's name instead of their
 * value.
 */
export function redactedHeaders(
  headers: Headers,
  callerHeaders: Headers,
  caller: string,
  secrets: readonly string[],
): Headers {
  const own = new Set(Object.keys(callerHeaders).map((name) => name.toLowerCase()));
  return Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [
      name,
      own.has(name.toLowerCase()) ? `[${caller}]` : redactedHeader(name, value, secrets),
    ]),
  );
}

/** Redacts one header. Cookies keep their names and get hashed values, so that equal headers stay equal. */
function redactedHeader(name: string, value: string, secrets: readonly string[]): string {
  if (isShortSecret(name, value)) return REDACTED;
  const text = redacted(value, secrets);
  if (name === "cookie") return text.split(";").map(withoutValue).join(";");
  return name === "set-cookie" ? text.split(BETWEEN_COOKIES).map(withoutValue).join(", ") : text;
}

function withoutValue(cookie: string): string {
  return cookie.replace(/^([^=;]*=)([^;[][^;]*)/, (_, name: string, value: string) => name + hashed(value));
}

/**
 * Redacts the headers and body of a response. `pointers` locate personal data in the body (`redact` in the target
 * file).
 */
export function redactedOutcome(
  outcome: Outcome,
  secrets: readonly string[],
  pointers: readonly string[] = [],
): Outcome {
  if (outcome.kind !== "responded") return outcome;
  const outline = outcome.body.outline && redacted(withHashesAt(outcome.body.outline, pointers), secrets);
  const text = redacted(withHashesAt(outcome.body.text, pointers), secrets);
  // Searches all header values at once for speed, because a load test checks every response.
  const values = Object.values(outcome.headers).join("\n");
  const isClean = !outline && text === outcome.body.text && redacted(values, secrets) === values;
  if (isClean && !("set-cookie" in outcome.headers)) return outcome;
  const headers = Object.entries(outcome.headers).map(
    ([name, value]) => [name, redactedHeader(name, value, secrets)] as const,
  );
  return {
    ...outcome,
    headers: Object.fromEntries(headers),
    body: { ...outcome.body, text, ...(outline && { outline }) },
  };
}

/** The setup and read requests of all groups, whose headers may hold secrets. */
function requestsOfGroups(related: TargetFile["related"] = {}): readonly Setup[string][] {
  return Object.values(related).flatMap(({ setup: steps = {}, read: request }) => [
    ...Object.values(steps),
    ...(typeof request === "object" ? [{ request }] : []),
  ]);
}
