/** Limits for rounding: the total number of digits, and the decimals. A 64-bit float has 15 reliable digits. */
const DIGITS = { all: 15, decimals: 8 };

/**
 * Removes the floating-point error from a sum, so that `0.1 + 0.2` gives `0.3`. `term` is the largest number that was
 * added. A larger `term` can cause a larger error, so the result then keeps fewer decimals.
 */
export function rounded(sum: number, term = 0): number {
  const whole = Math.ceil(Math.log10(Math.max(Math.abs(sum), Math.abs(term))));
  return Number(sum.toFixed(Math.max(0, Math.min(DIGITS.decimals, DIGITS.all - whole))));
}
