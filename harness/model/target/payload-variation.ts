/**
 * Generates values that a careless comparison treats as equal to the original. Such a comparison may round numbers,
 * drop a sign, keep only 32 bits, ignore case, accents, or spaces, or read only a prefix. A target may refuse any of
 * these values as invalid.
 */
import { startsWithDate } from "../text/dates.ts";

/**
 * Long enough to expose a column, a fingerprint, or a stored request that is truncated after a few hundred characters.
 */
const LONG_CHARACTERS = 300;
/** Makes a response that echoes the text much longer than a few hundred bytes. */
const VERY_LONG_CHARACTERS = 4_000;

const OF_NUMBERS = {
  fraction: (value: number) => (Number.isInteger(value) ? value + 0.4 : Number(`${value}4`)),
  sign: (value: number) => -value,
  scale: (value: number) => value * 100,
  /** Keeps the lowest 32 bits of the original value. */
  size: (value: number) => value + 2 ** 32,
} as const;

const OF_TEXTS = {
  case: (value: string) => (value === value.toUpperCase() ? value.toLowerCase() : value.toUpperCase()),
  accent: (value: string) => value.replace(/[aeiou]/i, (letter) => `${letter}\u0301`.normalize("NFC")),
  "space-after": (value: string) => `${value} `,
  "space-inside": (value: string) => `${value.slice(0, 1)} ${value.slice(1)}`,
  long: (value: string) => padded(value, LONG_CHARACTERS),
  /** One more character than `long`, at the end. */
  longer: (value: string) => `${padded(value, LONG_CHARACTERS)}y`,
  "very-long": (value: string) => padded(value, VERY_LONG_CHARACTERS),
} as const;

/** The ways in which a generated value can differ from the original. */
export type VariationName = keyof typeof OF_NUMBERS | keyof typeof OF_TEXTS;

/** The variations that really change the field's value. Empty for formatted text, such as a date or a code. */
export function variationsOf(field: string, value: unknown): readonly VariationName[] {
  const names =
    typeof value === "number" ? Object.keys(OF_NUMBERS) : isFreeText(field, value) ? Object.keys(OF_TEXTS) : [];
  return (names as VariationName[]).filter((name) => {
    const other = variedValue(value, name);
    return other !== value && other !== undefined && !Number.isNaN(other);
  });
}

/** Applies a variation to the value. Returns undefined if it does not apply to the value's type. */
export function variedValue(value: unknown, name: VariationName): unknown {
  if (typeof value === "number" && name in OF_NUMBERS) return OF_NUMBERS[name as keyof typeof OF_NUMBERS](value);
  if (typeof value === "string" && name in OF_TEXTS) return OF_TEXTS[name as keyof typeof OF_TEXTS](value);
  return undefined;
}

/**
 * Whether the value is free text. Codes, dates, numbers, addresses, and the marker have a format that a change would
 * break.
 */
export function isFreeText(field: string, value: unknown): value is string {
  if (typeof value !== "string" || !/[a-z]{2}/i.test(value)) return false;
  if (/currency|country|locale|language/i.test(field)) return false;
  return !/\$\{|@|:\/\/|^[0-9a-f]{8}-[0-9a-f]{4}-/i.test(value) && !startsWithDate(value);
}

function padded(value: string, characters: number): string {
  return `${value} `.padEnd(characters, "x");
}
