/**
 * Detects changes of the wall clock. Leases and retention use that clock, while Idemproof measures with a monotonic
 * one.
 */

/**
 * The returned function gives the milliseconds by which the wall clock has jumped since this call. System sleep counts
 * as a jump.
 */
export function watchWallClock(): () => number {
  const offset = (): number => Date.now() - performance.now();
  const began = offset();
  return () => Math.round(offset() - began);
}
