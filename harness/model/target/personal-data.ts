/**
 * Keeps the values listed under `redact` out of histories and reports. Each is replaced by a hash, so that values can
 * still be compared. The salt is never stored, because a short value such as a card number could be recovered from an
 * unsalted hash.
 */

import { createHmac, randomBytes } from "node:crypto";
import { isPattern, withEachMatch } from "../../core/field.ts";
import { parseJson, valueAt } from "../../core/json.ts";
import { onceForText } from "../../core/once-for.ts";
import { withValue } from "../../core/payload-text.ts";

const SALT = randomBytes(32);
/** A shorter value is hashed only in its own field, because it could match other text by chance. */
const CHARACTERS_MIN = 4;
/** Limits the remembered values, because each response may add new ones. A target file has far fewer. */
const REMEMBERED_MAX = 1_000;

/** Maps each redacted value to its hash, so that it is also replaced where logs or stored rows repeat it. */
const seen = new Map<string, string>();

export function forgetSeen(): void {
  seen.clear();
}

/** Replaces the value at each JSON pointer, and each match of a pattern, with its hash. */
export function withHashesAt(text: string, pointers: readonly string[]): string {
  if (pointers.length === 0) return text;
  const document = parseJson(text);
  return pointers.reduce((clean, pointer) => {
    if (isPattern(pointer)) return withEachMatch(clean, pointer, (value) => String(hashOf(value)));
    const value = valueAt(document, pointer);
    return value === undefined || value === null ? clean : withValue(clean, pointer, hashOf(value));
  }, text);
}

/** Replaces every occurrence of a previously redacted value with its hash. */
export function withoutSeen(text: string): string {
  if (seen.size === 0) return text;
  let clean = text;
  for (const [value, hash] of seen) if (clean.includes(value)) clean = clean.replaceAll(value, hash);
  return clean;
}

/** Hashes a number to another number of the same length, because it may appear in JSON without quotes. */
function hashOf(value: unknown): unknown {
  const text = typeof value === "string" ? value : JSON.stringify(value);
  const hex = hexOf(text);
  const hash = /^\d+$/.test(text) ? `1${BigInt(`0x${hex}`)}`.slice(0, text.length) : hashed(text);
  if (text.length >= CHARACTERS_MIN && seen.size < REMEMBERED_MAX) seen.set(text, hash);
  return typeof value === "number" && Number.isSafeInteger(Number(hash)) ? Number(hash) : hash;
}

/** The hash that replaces a text. The text is not remembered, so other occurrences stay unchanged. */
export const hashed = onceForText((text: string): string => `[hash ${hexOf(text).slice(0, 12)}]`);

function hexOf(text: string): string {
  return createHmac("sha256", SALT).update(text).digest("hex");
}
