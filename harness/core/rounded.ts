/** A double has 15 reliable digits. */
const DIGITS = { all: 15, decimals: 8 };

/** Removes floating-point error from a sum. Pass its largest `term`, because the size of the error depends on that. */
export function rounded(sum: number, term = 0): number {
  const whole = Math.ceil(Math.log10(Math.max(Math.abs(sum), Math.abs(term))));
  return Number(sum.toFixed(Math.max(0, Math.min(DIGITS.decimals, DIGITS.all - whole))));
}
