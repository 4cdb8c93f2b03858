/**
 * Decides which parts of a variable's value are secret, by its name and its form. Ordinary settings are not, because
 * the judge needs values such as `eur`, and the user needs paths and branch names.
 */
import { existsSync } from "node:fs";
import { orElse } from "../core/or-else.ts";
import { snakeCased } from "../core/snake-cased.ts";
import { secretsInMessage } from "../model/target/message-secrets.ts";
import { isUuid } from "../model/text/ids.ts";
import { isSecretField, LIKELY_SECRET_VARIABLE, SECRET_VARIABLE } from "../model/text/secret-names.ts";

const SETTING_NAME =
  /(^|_)(id|name|host|header|prefix|table|path|file|dir|ttl|model|version|bucket|queue|topic|sha|commit|rev|revision|ref|branch|tag|user|(user|host|log)name)$/;
/** Names that only look like those of secrets. */
const FALSE_FRIEND = /^(old)?pwd$|(ask|by|com)pass$|(^|_)(max|min)_|author(?!i[sz])/;
/** The shell, package managers, and CI systems set these. Only a secret's name makes one of them a secret. */
const OF_A_TOOL =
  /^(github|runner|actions|ci|gitlab|circle|buildkite|bitbucket|travis|jenkins|build|git|npm|xdg|lc|term|iterm|vscode|conda|idemproof)_|(^|_)(base|head|before|after)$/;
/** Matches values that look like ordinary settings: words, a number with its unit, a host, a path, or an email address. */
const SETTING = /^([a-z_ ,:-]+|[A-Z_]+|\d+[a-z]*|[a-z\d.@-]+\.[a-z]+(:\d+)?|[\d.:]+|\.*\/[a-z\d/._-]*)$/;
const PASSPHRASE = /^[a-z][a-z_ :-]{15,}$/;
/** Matches the public id of an object at a provider. Requests and routes hold such ids. */
const OBJECT_ID = /^(acct|price|prod|plan|cus|sub|org|proj|pm|tok)[_-]/;
/** Matches alternating letters and digits, which do not occur in words. */
const RANDOM = /\d[a-z]+\d|[a-z]\d+[a-z]/i;
const RANDOM_CHARACTERS_MIN = 12;
/** Shorter parts are codes in a branch name or the name of an image, such as `e2e` or `i18n`. */
const RANDOM_PART_MIN = 5;
/** Each pattern captures a credential in its first group. */
const CREDENTIALS = [
  // The password of a URL, even with an unescaped `/` or `#`. A number before a slash is a port.
  /:\/\/[^\s/:@]*:(?!\d+[/?,])((?:(?!:\/\/)\S)+)@/g,
  // A key as the user of a URL without a password.
  /https?:\/\/([^\s/:@]{8,}):?@/g,
  // The address of MySQL in Go, and of Oracle in Java.
  /^[\w.-]+:(\S+)@(?:tcp|unix)?[(/]/g,
  /^jdbc:oracle:\w+:\w+\/(\S+)@/g,
  /--[\w-]*(?:password|secret|token|api-?key)[= ]["']?([^\s"'-][^\s"']*)/gi,
];
const SCHEME = /\b(Basic|Bearer|Token) ([\w.~+/=-]{8,})/g;

/** The value itself if it is a secret, and the secrets inside it. */
export function secretsInVariable(name: string, value: string): readonly string[] {
  const text = value.trim();
  return [...(isSecret(snakeCased(name), text) ? [text, ...piecesOf(text)] : []), ...secretsInside(text)];
}

/** Whether the name alone shows that the variable holds a secret. */
export function namesSecret(name: string): boolean {
  const words = snakeCased(name);
  return !FALSE_FRIEND.test(words) && (SECRET_VARIABLE.test(words) || (isSecretField(words) && words.endsWith("key")));
}

function isSecret(name: string, value: string): boolean {
  if (/^\$\{\w+\}$|^[\w+:]+:\/\/|^-----BEGIN/.test(value) || isPath(value)) return false;
  if (namesSecret(name)) return true;
  if (SETTING_NAME.test(name) || FALSE_FRIEND.test(name)) return false;
  if (/(^|_)(auth|credentials?|creds|userpass)$/.test(name) && /^[^\s:]+:\S+$/.test(value)) return true;
  if (SETTING.test(value)) return isSecretField(name) && PASSPHRASE.test(value);
  if (isSecretField(name) || LIKELY_SECRET_VARIABLE.test(name)) return true;
  const isKnownForm = isUuid(value) || OBJECT_ID.test(value) || /\s/.test(value);
  return !OF_A_TOOL.test(name) && !isKnownForm && isRandom(value);
}

/** A key in Base64 may also start with a slash, so the first folder must exist. */
function isPath(value: string): boolean {
  const [top] = /^\/[^/:]+/.exec(value) ?? [];
  return top === undefined ? /^(~|\.\.?)\//.test(value) : existsSync(top);
}

/** A program may use the members of a list, the password of `user:password`, or the lines of a key one by one. */
function piecesOf(secret: string): readonly string[] {
  if (/^[[{]/.test(secret)) return [];
  const password = /^[^\s:]+:(\S+)$/.exec(secret)?.[1] ?? [];
  return [password, secret.split(/[\s,;]+/).filter((one) => /\d/.test(one) && /[a-z]/i.test(one))].flat();
}

/**
 * Finds secrets inside a value, including random parts of a URL's path. The host is not redacted, because the error
 * about a blocked connection shows it.
 */
function secretsInside(value: string): readonly string[] {
  if (isPath(value)) return [];
  const path = /^https?:\/\/[^/]+([^?#]*)/.exec(value)?.[1] ?? "";
  const written = CREDENTIALS.flatMap((pattern) => [...value.matchAll(pattern)]).map(([, one = ""]) => one);
  return [
    ...secretsInMessage({ body: value }),
    ...[...value.matchAll(SCHEME)].flatMap(([authorization, , token = ""]) =>
      /\d|[a-z][A-Z]/.test(token) ? secretsInMessage({ headers: { authorization } }) : [],
    ),
    // A lone percent sign cannot be decoded, so the text is taken literally.
    ...written.flatMap((one) => [one, orElse(() => decodeURIComponent(one), one)]),
    ...path.split("/").filter(isRandom),
  ].filter((one) => !one.startsWith("$"));
}

function isRandom(text: string): boolean {
  if (text.length < RANDOM_CHARACTERS_MIN) return false;
  return text.split(/[\W_]+/).some((part) => part.length >= RANDOM_PART_MIN && RANDOM.test(part));
}
