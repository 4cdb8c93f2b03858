/** People set a lease or a retention to a round time, so a few plays can find it. */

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
  /** The longest time after which it had not ended. */
  readonly keptMs: number;
  readonly withinMs: number;
}

/** Narrows the bounds to two usual times that follow each other. `likely`: the result on another route. */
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
