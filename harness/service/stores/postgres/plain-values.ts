/** Converts PostgreSQL's special output formats: `money` to a decimal, and arrays to JSON. */
import { afterQuotes, type PartEnd, withQuotedParts } from "../../../core/quoted.ts";

export interface ValueForm {
  readonly isArray: boolean;
  /** Whether the value, or each element of the array, is a number. */
  readonly isNumber: boolean;
  /** The number of decimal places of a `money` value in the session's locale. Null for other types. */
  readonly moneyScale: number | null;
}

const ELEMENT = /["{}]|[^{},"]+/g;
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;

const BRACKETS = new Map(Object.entries({ "{": "[", "}": "]", NULL: "null" }));

const endOfElement: PartEnd = (text, open, from) =>
  open === '"' ? afterQuotes(text, from, { hasEscapes: true }) : from + open.length;

export function plainValue(text: string, { isArray, isNumber, moneyScale }: ValueForm): string {
  const plain = (value: string): string => (moneyScale === null ? value : decimalOf(value, moneyScale));
  if (!isArray) return plain(text);
  // Skip the bounds that PostgreSQL prints if an array's first index is not 1, as in `[0:1]={a,b}`.
  return withQuotedParts(text.slice(text.indexOf("{")), ELEMENT, endOfElement, (part) => {
    const element = plain(part.startsWith('"') ? part.slice(1, -1).replace(/\\(.)/gs, "$1") : part);
    return BRACKETS.get(part) ?? (isNumber && JSON_NUMBER.test(element) ? element : JSON.stringify(element));
  });
}

/**
 * Converts money such as `-$1,234.50` or `(1.234,50 €)` to a decimal. It uses only the digits and the sign, because
 * symbols and separators depend on the locale.
 */
function decimalOf(money: string, scale: number): string {
  const digits = money.replace(/\D/g, "").padStart(scale + 1, "0");
  const point = digits.length - scale;
  return `${/[-−(]/.test(money) ? "-" : ""}${digits.slice(0, point)}${scale > 0 ? "." : ""}${digits.slice(point)}`;
}
