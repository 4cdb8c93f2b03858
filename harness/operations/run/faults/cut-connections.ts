/** Counts the connections that a fault cuts, at the store proxy of each replica. */

import { UNCOUNTED_CONNECTIONS } from "../../../model/run/tolerances.ts";
import type { RunningTarget } from "../../../service/running-target.ts";

/** Connections are counted repeatedly, because a pool can grow while the fault is being injected. */
const COUNT_EVERY_MS = 10;

/**
 * Call this function before the injection. The returned function stops counting and gives the peak number of open
 * connections of each replica. If `only` is set, the fault affects only that replica.
 */
export function countConnections(
  { urls, storeProxies, databases }: RunningTarget,
  only: number | null,
): () => number[] {
  const openAt = (replica: number): number => {
    if (only !== null && replica !== only) return 0;
    const proxy = storeProxies[replica];
    return proxy?.storeCount === Object.keys(databases).length ? [...proxy.sessions].length : UNCOUNTED_CONNECTIONS;
  };
  let peaks = urls.map((_, replica) => openAt(replica));
  const timer = setInterval(() => {
    peaks = peaks.map((peak, replica) => Math.max(peak, openAt(replica)));
  }, COUNT_EVERY_MS).unref();
  return () => {
    clearInterval(timer);
    return peaks;
  };
}
