/** Leases and retention periods are usually round durations, so a binary search over those needs only a few probes. */

const [SECOND, MINUTE, HOUR, DAY] = [1_000, 60_000, 3_600_000, 86_400_000] as const;

export const LONGEST_MS = 400 * DAY;

const USUAL_MS = [
  ...[1, 2, 5, 10, 15, 20, 30, 45, 60, 90].map((count) => count * SECOND),
  ...[2, 3, 5, 10, 15, 20, 30].map((count) => count * MINUTE),
  ...[1, 2, 4, 6, 12, 24].map((count) => count * HOUR),
  ...[2, 3, 7, 14, 30, 60, 90, 180].map((count) => count * DAY),
  LONGEST_MS,
];

export interface Bounds {
  /** The longest tested time after which the lease or key had not yet expired. */
  readonly keptMs: number;
  readonly withinMs: number;
}

/**
 * Narrows the bounds to two adjacent round durations by binary search.
 * `likely`, the result of another route, is tried first.
 */
export async function narrowed(
  bounds: Bounds,
  hasEnded: (ms: number) => Promise<boolean>,
  likely?: Bounds,
): Promise<Bounds> {
  const open = USUAL_MS.filter((ms) => ms > bounds.keptMs && ms < bounds.withinMs);
  const next = open.find((ms) => ms === likely?.keptMs || ms === likely?.withinMs) ?? open[Math.floor(open.length / 2)];
  if (next === undefined) return bounds;
  return narrowed({ ...bounds, [(await hasEnded(next)) ? "withinMs" : "keptMs"]: next }, hasEnded, likely);
}
