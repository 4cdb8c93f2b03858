/** Numbers as spreadsheets write them: `1234.5`, `1.234,50`, `1 234,50 €`, `($1,234.50)`, `CHF 19.99`. */

export type DecimalMark = "." | ",";

/** A double holds this many digits. A longer number is treated as an id. */
const DIGITS_MAX = 15;
/**
 * Matches ISO 4217 currency codes and common abbreviations. A space must separate them from the number, because
 * `USD100` may be an id.
 */
const NAMED = String.raw`(?:${Intl.supportedValuesOf("currency").join("|")}|kr|zł|Kč|Ft|lei|Fr|Rp|Rs|RM)\.?`;
/** Matches a currency symbol, such as `€`, `R$`, or `US$`. */
const SIGN = String.raw`[A-Z]{0,2}\p{Sc}`;
const AMOUNT = new RegExp(
  String.raw`^(\()?([-−]?)(?:${SIGN}|${NAMED}\s)?\s?([-−]?)([\d.,'’\s]*\d)\s?(?:${SIGN}|(?<=\s)${NAMED})?(-?)\)?$`,
  "u",
);
const FORMS: Readonly<Record<DecimalMark, RegExp>> = {
  ".": /^(\d*|[1-9]\d{0,2}(?:[,'’\s]\d{3})+|[1-9]\d?(?:,\d\d)+,\d{3})(?:\.(\d+))?$/,
  ",": /^(\d*|[1-9]\d{0,2}(?:[.'’\s]\d{3})+)(?:,(\d+))?$/,
};

/**
 * Returns the number in JSON format with all its decimals, or null if the cell is not a number with this decimal mark.
 */
export function numberIn(cell: string, mark: DecimalMark): string | null {
  // An exponent needs a sign, because a cell such as 12e4 may be an id.
  if (/^-?\d(?:[.,]\d+)?e[+-]\d\d?$/i.test(cell))
    return cell.includes(mark === "." ? "," : ".") ? null : String(Number(cell.replace(",", ".")));
  const [, bracket, before, within, digits = "", after] = AMOUNT.exec(cell) ?? [];
  const [, whole, decimals] = digits === "" ? [] : (FORMS[mark].exec(digits) ?? []);
  if (whole === undefined || (bracket !== undefined) !== cell.endsWith(")")) return null;
  const sign = bracket || before || within || after ? "-" : "";
  return `${sign}${whole.replace(/\D/g, "") || "0"}${decimals === undefined ? "" : `.${decimals}`}`;
}

/** Whether the cell would lose a leading zero or a digit as a number, as a postcode or an account number would. */
export function isId(cell: string): boolean {
  return /^0\d+$/.test(cell) || (/^\d+$/.test(cell) && cell.length > DIGITS_MAX);
}

/** Matches a number such as `612 345 678`. Only amounts of a hundred million or more look the same. */
export function isPhoneNumber(cell: string): boolean {
  return /^\d{3}( \d{3}){2,}$/.test(cell);
}

/**
 * Detects a number that has lost digits. Spreadsheets write numbers with 12 or more digits as, for example,
 * `4.11111E+15`.
 */
export function isShortened(cell: string): boolean {
  return /^\d[.,]\d+E\+(1[1-9]|[2-9]\d)$/.test(cell);
}
