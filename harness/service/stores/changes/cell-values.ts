/** Parses a table cell as a number, a timestamp, or JSON. Only the text decides, not the column's name or type. */

import { parseJson } from "../../../core/json.ts";
import { TIMESTAMP_WITHIN_MS } from "../../../model/run/tolerances.ts";
import type { Values } from "./change-log.ts";

const DECIMAL = /^([+-]?)\p{Sc}?(\d{1,3}(?:,\d{3})+|\d{1,80})(?:\.(\d{1,80}))?(?:e([+-]?\d{1,2}))?$/iu;
const DATE = /^\d{4}-\d\d-\d\d([ T]\d\d:\d\d|$)/;
/** Longer documents are compared as text. */
const DOCUMENT_CHARACTERS_MAX = 1_000_000;
/** Matches numbers that would lose precision, because a double keeps only 15 digits. */
const LONG_NUMBER = /([:,[]\s*)(-?[\d.]{16,})(?=\s*[,}\]])/g;
/** Matches a field name. Any other key of a document may be data, such as an id. */
const FIELD = /^[a-z_]{1,40}$/i;

interface Decimal {
  readonly digits: bigint;
  readonly exponent: number;
}

function decimalOf(text: string): Decimal | null {
  const [, sign, whole, fraction = "", exponent = "0"] = DECIMAL.exec(text) ?? [];
  if (whole === undefined) return null;
  return {
    digits: BigInt(`${sign}${whole.replaceAll(",", "")}${fraction}`),
    exponent: Number(exponent) - fraction.length,
  };
}

/** Returns `to` minus `from`, computed exactly even for large values. Returns null if either is not a number. */
export function stepBetween(from: string, to: string): number | null {
  const [one, other] = [decimalOf(from), decimalOf(to)];
  if (one === null || other === null) return null;
  const exponent = Math.min(one.exponent, other.exponent);
  const scaled = (some: Decimal): bigint => some.digits * 10n ** BigInt(some.exponent - exponent);
  return Number(`${scaled(other) - scaled(one)}e${exponent}`);
}

export function numberOf(text: string | null): number | null {
  return text === null ? null : stepBetween("0", text);
}

/**
 * Parses a time as milliseconds since 1970, or returns null. A number counts as a time only within a day of `nowMs`.
 */
export function timeOf(text: string, nowMs: number): number | null {
  if (DATE.test(text)) return Date.parse(text) || null;
  const value = text.length < 10 ? Number.NaN : Number(text);
  return [value * 1000, value, value / 1000].find((ms) => Math.abs(ms - nowMs) < TIMESTAMP_WITHIN_MS) ?? null;
}

/** Parses a JSON array or object, or returns undefined. Long numbers become strings. */
export function documentOf(text: string | null): object | undefined {
  if (text === null || !/^\s*[[{]/.test(text) || text.length > DOCUMENT_CHARACTERS_MAX) return undefined;
  return (parseJson(text.replace(LONG_NUMBER, '$1"$2"')) ?? parseJson(text)) as object | undefined;
}

export function placeIn(path: string, key: string): string {
  return `${path}/${FIELD.test(key) ? key : "*"}`;
}

/** Returns the values of a row, with JSON objects flattened to names such as `payload/type`. */
export function cellsOf(values: Values): ReadonlyMap<string, string | null> {
  const cells = new Map<string, string | null>();
  const add = (path: string, value: unknown, depth: number): void => {
    if (typeof value !== "object" || value === null) cells.set(path, value === null ? null : String(value));
    else if (Array.isArray(value) || depth === 0) cells.set(path, JSON.stringify(value));
    else for (const [key, inner] of Object.entries(value)) add(placeIn(path, key), inner, depth - 1);
  };
  for (const [column, text] of Object.entries(values)) add(column, documentOf(text) ?? text, 3);
  return cells;
}
