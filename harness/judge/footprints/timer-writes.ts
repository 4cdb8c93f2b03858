/**
 * Distinguishes a timer from a request log. On a slow machine, a timer may write during every sampled request, so that
 * its table looks like a log. But only a real log also grows with each replay of the whole run.
 */
import { LOGGED_REPLAYS_MAX, LOGGED_SHARE } from "../../model/run/tolerances.ts";
import { type Write, writeOf } from "../../model/run/writes.ts";
import type { Measure } from "./measures.ts";
import { isNear } from "./standard.ts";
import type { Environment } from "./windows.ts";

/** Whether a place changed too seldom to be written by every request. `measures` has that place for each operation. */
export function isSkippedByReplays(measures: ReadonlyMap<string, Measure>, all: readonly Environment[]): boolean {
  const required = new Map([...measures].filter(([, one]) => !one.isOptional));
  const [site] = required.values();
  if (site === undefined || site.kind === "state") return false;
  const requestsIn = (writes: readonly Write[]): number => {
    const write = writeOf(site, writes);
    return write ? Math.max(...[...required.values()].map((one) => requestsBehind(write, one))) : 0;
  };
  let [actual, expected] = [0, 0];
  for (const { uses, untied } of all) {
    for (const { writes, spans } of untied) actual += requestsIn(writes) * spans.length;
    for (const { writes, endpoints, successes } of uses) {
      actual += requestsIn(writes);
      if (successes > 0 && required.has(endpoints.join()))
        expected += 1 + LOGGED_SHARE * Math.min(successes - 1, LOGGED_REPLAYS_MAX);
    }
  }
  return actual < expected;
}

/**
 * Estimates how many requests caused a write. A log may batch several, and a sum's change by another amount counts
 * none.
 */
function requestsBehind({ kind, net, deleted = 0, commits }: Write, { unit }: Measure): number {
  if (unit === null) return commits;
  if (kind !== "sum") return Math.max(commits, (net + deleted) / unit);
  const steps = Math.round(net / unit);
  return steps > 0 && isNear(net, steps * unit) ? steps : 0;
}
