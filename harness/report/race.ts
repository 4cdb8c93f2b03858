/** Measures how closely the concurrent requests in a run's bursts overlapped. */

import { median } from "../core/median.ts";
import type { RaceReceipt } from "../model/run/event.ts";
import type { Report } from "./report.ts";

/** Null when there were no bursts. */
export function raceOf(receipts: readonly RaceReceipt[]): Report["race"] {
  if (receipts.length === 0) return null;
  const arrivals = receipts.flatMap(({ arrivalSpreadMicros }) => arrivalSpreadMicros ?? []);
  const overlapped = receipts.filter(({ inFlight }) => inFlight >= 2);
  return {
    bursts: receipts.length,
    overlapped: overlapped.length,
    medianReleaseSpreadMicros: median(receipts.map(({ releaseSpreadMicros }) => releaseSpreadMicros)),
    medianArrivalSpreadMicros: arrivals.length === 0 ? null : median(arrivals),
    medianInFlight: median(receipts.map(({ inFlight }) => inFlight)),
    windowFoundMicros: windowFound(overlapped.map(({ closestMicros }) => closestMicros)),
  };
}

/**
 * A low quantile, 1 - 0.05^(1/n), of the distance between the two closest arrivals in each of n bursts. It describes
 * arrival times and not a race inside the target, so only the JSON report has it.
 */
function windowFound(closest: readonly number[]): number | null {
  const n = closest.length;
  if (n < 3) return null;
  const needed = 1 - 0.05 ** (1 / n);
  const sorted = [...closest].sort((one, other) => one - other);
  return sorted[Math.min(n - 1, Math.ceil(needed * n) - 1)] ?? null;
}
