/**
 * Distinguishes a table that a timer writes from a request log. On a slow machine, a timer may write during every
 * sampled request, so that its table looks like a log. But over the whole run, only a real log also grows with each
 * retry that gets a replayed response.
 */
import { LOGGED_REPLAYS_MAX, LOGGED_SHARE } from "../../model/run/tolerances.ts";
import { type Write, writeOf } from "../../model/run/writes.ts";
import type { Measure } from "./measures.ts";
import { isNear } from "./standard.ts";
import type { Environment } from "./windows.ts";

/**
 * Whether a table or column changed too seldom to be a log of all requests, including the replayed retries. `measures`
 * says for each operation how much one request changes that table or column.
 */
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
 * Estimates how many requests caused a write. `unit` is the change that one request makes. A log may write the rows of
 * several requests in one commit. If a sum changed by an amount that is not a multiple of `unit`, the result is 0.
 */
function requestsBehind({ kind, net, deleted = 0, commits }: Write, { unit }: Measure): number {
  if (unit === null) return commits;
  if (kind !== "sum") return Math.max(commits, (net + deleted) / unit);
  const steps = Math.round(net / unit);
  return steps > 0 && isNear(net, steps * unit) ? steps : 0;
}
