/** Counts the connections that a fault cuts, at the store proxy of each replica. */
import type { RunningTarget } from "../../environment/running-target.ts";
import { UNCOUNTED_CONNECTIONS } from "../../model/run/tolerances.ts";

/** A pool can grow while the fault is being injected. */
const COUNT_EVERY_MS = 10;

/**
 * Call it before the injection. The returned function ends the count and gives, for each replica, the most connections that
 * it had open. `only`: the fault reaches this replica alone.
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
