/** Removes the error of binary fractions from a sum. */
export function rounded(sum: number): number {
  return Number(sum.toFixed(8));
}
