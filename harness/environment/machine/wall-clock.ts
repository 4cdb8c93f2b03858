/**
 * Notices when the wall clock is set. Leases and retention use the wall clock. Idemproof measures time with a clock
 * that cannot be set.
 */

/**
 * The function that it returns says by how many milliseconds the clock was set since then. A machine that slept counts
 * too.
 */
export function watchWallClock(): () => number {
  const offset = (): number => Date.now() - performance.now();
  const began = offset();
  return () => Math.round(offset() - began);
}
