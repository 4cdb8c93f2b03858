/** Finds what makes the keys of a client easy to guess. A timestamp with enough random bits, as in UUIDv7, is fine. */
import { createHash } from "node:crypto";
import {
  ASCENDING_KEYS_MIN,
  CLOCK_BITS_MAX,
  HASHED_COUNTER_MAX,
  KEY_AGE_MS_MAX,
  RANDOM_BITS_MIN,
  TIMESTAMP_WITHIN_MS,
} from "../../model/run/tolerances.ts";

export interface SeenKey {
  readonly key: string;
  /** When the key first arrived at the server, in milliseconds since 1970. */
  readonly at: number;
}

const TIME_UUID = /^[\da-f]{8}-[\da-f]{4}-[16][\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/i;
const DATE_AND_TIME = /20\d\d-?[01]\d-?[0-3]\d[T _-]?[0-2]\d[:-]?[0-5]\d[:-]?[0-5]\d(\.\d+)?/g;

/** `seen`: the keys of at least two operations, in order. Returns words that complete "the keys …", or null. */
export function weaknessOf(seen: readonly SeenKey[]): string | null {
  const keys = [...new Set(seen.map(({ key }) => key))];
  if (keys.length === 1) return "are all the same";
  const isOneMachine = new Set(keys.map((key) => key.slice(-12))).size === 1;
  if (isOneMachine && keys.every((key) => TIME_UUID.test(key))) return "are UUIDs made from the time";
  if (seen.slice(0, 2).every(isHashOfNumber)) return "are hashes of the time or of a counter";
  const rests = seen.map(withoutTime);
  const hasTime = seen.every(({ key }, index) => key !== rests[index]);
  const bits = changingBits(hasTime ? rests : keys);
  if (hasTime) return bits < RANDOM_BITS_MIN ? `are the time and at most ${bits} random bits` : null;
  if (isAscending(keys) && bits < CLOCK_BITS_MAX) return "count upwards, like a counter or a clock";
  return bits < RANDOM_BITS_MIN ? `differ in at most ${bits} bits` : null;
}

function withoutTime({ key, at }: SeenKey): string {
  const isNow = (digits: string): boolean => Math.abs(Number(digits.slice(0, 10)) * 1000 - at) < TIMESTAMP_WITHIN_MS;
  return key.replace(/\d{10}(\.\d+|\d{0,9})/g, (digits) => (isNow(digits) ? "" : digits)).replace(DATE_AND_TIME, "");
}

/** An upper bound on the random bits. It assumes that every position at which the keys differ is random. */
function changingBits(keys: readonly string[]): number {
  // Pads numbers, so that different lengths do not shift the text after them.
  const aligned = keys.map((key) => key.replace(/\d+/g, (digits) => digits.padStart(20, "0")));
  return Math.min(bitsByPlace(keys), bitsByPlace(aligned));
}

function bitsByPlace(keys: readonly string[]): number {
  const length = Math.max(...keys.map((key) => key.length));
  const places = Array.from({ length }, (_, index) => new Set(keys.map((key) => key[index])));
  const changing = places.filter(({ size }) => size > 1);
  return Math.round(changing.length * Math.log2(alphabetSize(changing.flatMap((place) => [...place]).join(""))));
}

function alphabetSize(characters: string): number {
  if (/^[\d.-]*$/.test(characters)) return 10;
  if (/^[\da-f-]*$/i.test(characters)) return 16;
  return /[a-z]/.test(characters) && /[A-Z]/.test(characters) ? 64 : 36;
}

function isAscending(keys: readonly string[]): boolean {
  const isAfter = (key: string, before = ""): boolean =>
    key.length === before.length ? key > before : key.length > before.length;
  return keys.length >= ASCENDING_KEYS_MIN && keys.every((key, index) => isAfter(key, keys[index - 1]));
}

function isHashOfNumber({ key, at }: SeenKey): boolean {
  const hex = /[\da-f]{12}/.exec(key.toLowerCase())?.[0];
  if (hex === undefined) return false;
  const times = Array.from({ length: KEY_AGE_MS_MAX }, (_, age) => Math.ceil(at) + 10 - age);
  const counters = Array.from({ length: HASHED_COUNTER_MAX }, (_, count) => count);
  const numbers = new Set([...times, ...times.map((ms) => Math.floor(ms / 1000)), ...counters]);
  return ["md5", "sha1", "sha256"].some((algorithm) =>
    [...numbers].some((number) => createHash(algorithm).update(String(number)).digest("hex").startsWith(hex)),
  );
}
