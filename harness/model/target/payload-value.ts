/**
 * Generates another value for a field that the target will probably accept. The value keeps the format of the original,
 * because targets often validate text.
 */
import { startsWithDate } from "../text/dates.ts";
import { isUuid } from "../text/ids.ts";

/** Returns undefined if no value can be generated for this type. The target file must then provide one. */
export function otherValueOf(field: string, value: unknown): unknown {
  switch (typeof value) {
    case "number":
      // Above 2^53, adding 1 may give the same number.
      return value + 1 === value ? value / 2 : value + 1;
    case "boolean":
      return !value;
    case "string":
      return otherText(field, value);
    default:
      return undefined;
  }
}

function otherText(field: string, value: string): string {
  if (/currency/i.test(field) && /^[a-z]{3}$/i.test(value)) {
    const other = value.toLowerCase() === "eur" ? "usd" : "eur";
    return value === value.toUpperCase() ? other.toUpperCase() : other;
  }
  if (isUuid(value)) return value.replace(/.$/, (digit) => (digit === "0" ? "1" : "0"));
  // Adds four years, so that 29 February stays valid.
  if (startsWithDate(value)) return value.replace(/^\d{4}/, (year) => String(Number(year) + 4).padStart(4, "0"));
  const isNumber = /^-?\d+(\.\d+)?$/.test(value);
  if (isNumber) return value.replace(/\d$/, (digit) => (digit === "9" ? "8" : String(Number(digit) + 1)));
  return value.includes("@") ? value.replace("@", "-2@") : `${value}-2`;
}
