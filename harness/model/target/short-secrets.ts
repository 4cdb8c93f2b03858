/**
 * Redacts short numeric secrets, such as PINs and one-time codes. An amount or an id may have the same digits, so the
 * preceding words decide whether a number is hidden.
 */
import { snakeCased } from "../../core/snake-cased.ts";
import { isPlainNumberName, isSecretOrCardField } from "../text/secret-names.ts";

export interface ShortSecret {
  readonly digits: string;
  /** The name of the secret's field, or the preceding path segment with its slash. */
  readonly name: string;
}

/** Matches a secret that is redacted only in context. Longer numbers are redacted everywhere. */
export const SHORT_NUMBER = /^\d{3,7}$/;
/** A shorter number is hidden only next to a field name, because three digits may be an HTTP status. */
const ECHO_DIGITS_MIN = 4;
/** A number with this many digits rarely equals another one by chance. */
export const UNIQUE_DIGITS_MIN = 6;
/**
 * Matches a number that is not part of a word, a decimal, a time, or an address. It may follow a backslash escape or a
 * URL escape such as `%3D`.
 */
const NUMBER = /(?<=^|[^a-zA-Z\d]|\\[nrt]|%[\dA-F]{2})(?<!\d[.:]|%\d?)\d{3,7}(?![a-zA-Z\d]|[.:]\d)/g;
const BEFORE_CHARACTERS = 60;
const NEAR_WORDS = 3;
const UNIT = /^ ?(cents?|eur|usd|gbp|ms|bytes|rows|items|points)\b/i;

/** Maps each secret to the field names under which it was seen. */
const known = new Map<string, Set<string>>();
/** The known pairs of field name and digit count, such as `code 6`. */
const forms = new Set<string>();

export function addShortSecret({ digits, name }: ShortSecret): void {
  known.set(digits, (known.get(digits) ?? new Set<string>()).add(name));
  forms.add(`${name} ${digits.length}`);
}

export function forgetShortSecrets(): void {
  known.clear();
  forms.clear();
}

/**
 * Tests the whole value of a field, a header, or a cell. Also matches by name and length, because the service generates
 * a new code in each trial.
 */
export function isShortSecret(name: string, value: string): boolean {
  if (name === "" || !SHORT_NUMBER.test(value) || isPlainNumberName(name)) return false;
  const isOfCode = /(code|token)$/i.test(name);
  if (isOfCode && forms.has(`${name.replace(/.*[/.]/, "")} ${value.length}`)) return true;
  return known.has(value) && (isOfCode || isSecretOrCardField(name) || value.length >= UNIQUE_DIGITS_MIN);
}

/** Hides the known short secrets in a text. A bare number stays, because no name marks it as a secret. */
export function withoutShortSecrets(text: string, standIn: string): string {
  if (known.size === 0 || SHORT_NUMBER.test(text)) return text;
  return withNumbersHidden(text, standIn, (place) => known.has(place.digits) && isSecretAt(place));
}

export interface NumberPlace {
  readonly digits: string;
  /** The text before the number. `after` is the text after it. */
  readonly before: string;
  readonly after: string;
  /** The words before the number, nearest first. */
  words(): readonly string[];
}

/**
 * Replaces the selected numbers with `standIn`. An unquoted JSON number becomes nines, so that the JSON stays valid.
 */
export function withNumbersHidden(text: string, standIn: string, isHidden: (place: NumberPlace) => boolean): string {
  return text.replace(NUMBER, (digits, at: number) => {
    const before = text.slice(Math.max(0, at - BEFORE_CHARACTERS), at);
    const after = text.slice(at + digits.length, at + digits.length + BEFORE_CHARACTERS);
    const words = () => (before.replace(/\\[nrt]|%[\dA-F]{2}/g, " ").match(/\d?[a-z][\w-]*/gi) ?? []).reverse();
    if (!isHidden({ digits, before, after, words })) return digits;
    return /(":|[[,])\s*$/.test(before) && /^\s*[,\]}]/.test(after) ? "9".repeat(digits.length) : standIn;
  });
}

function isSecretAt({ digits, before, after, words }: NumberPlace): boolean {
  const near = words().slice(0, NEAR_WORDS);
  const [name = ""] = near;
  const names = known.get(digits);
  if (before.endsWith("/")) return names?.has(/[^/]*\/$/.exec(before)?.[0] ?? "") ?? false;
  if (isPlainNumberName(name) && /\w[^\w,;&]*$/.test(before)) return false;
  if (names?.has(name) || isSecretOrCardField(name)) return true;
  if (digits.length < ECHO_DIGITS_MIN) return false;
  if (/\w"?[:=] ?$/.test(before)) return isShortSecret(name, digits);
  if (digits.length < UNIQUE_DIGITS_MIN && (/\w[-_]$/.test(before) || /^[-_]\w/.test(after))) return false;
  if (/\w\\*["']?[:=] ?\\*["']$/.test(before)) return true;
  const telling = near.find((one) => isPlainNumberName(one) || isSecretOrCardField(one) || snakeCased(one) === "code");
  return !isPlainNumberName(telling ?? "") && !/[€£$#]$/.test(before) && !UNIT.test(after);
}
