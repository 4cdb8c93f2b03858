/** Rewrites the values that PostgreSQL prints in forms of its own: `money` as a decimal, and an array as JSON. */
import { afterQuotes, type PartEnd, withQuotedParts } from "../../core/quoted.ts";

export interface ValueForm {
  readonly isArray: boolean;
  /** Whether the value, or each element of the array, is a number. */
  readonly isNumber: boolean;
  /** For `money`: how many of its digits are the fraction, in the locale of the session. */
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
  // An array that does not begin at 1 has its bounds in front: `[0:1]={a,b}`.
  return withQuotedParts(text.slice(text.indexOf("{")), ELEMENT, endOfElement, (part) => {
    const element = plain(part.startsWith('"') ? part.slice(1, -1).replace(/\\(.)/gs, "$1") : part);
    return BRACKETS.get(part) ?? (isNumber && JSON_NUMBER.test(element) ? element : JSON.stringify(element));
  });
}

/** Locales differ in their symbols and separators, but all print every digit: `-$1,234.50`, `(1.234,50 €)`. */
function decimalOf(money: string, scale: number): string {
  const digits = money.replace(/\D/g, "").padStart(scale + 1, "0");
  const point = digits.length - scale;
  return `${/[-−(]/.test(money) ? "-" : ""}${digits.slice(0, point)}${scale > 0 ? "." : ""}${digits.slice(point)}`;
}
