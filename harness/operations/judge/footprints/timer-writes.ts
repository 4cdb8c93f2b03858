/**
 * Tells a request log from a table that a timer of the service writes. On a slow machine, the timer may write during
 * every sampled request, so its table looks like a log. But a real log also grows when the service answers a retry with
 * a stored response, and the timer's table does not.
 */
import { LOGGED_REPLAYS_MAX, LOGGED_SHARE } from "../../../model/run/tolerances.ts";
import { type Write, writeOf } from "../../../model/run/writes.ts";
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
 * Estimates how many requests caused an observed change, by dividing it by `unit`, the change of one request. Counting
 * commits is not enough, because a log may write the rows of several requests in one commit. Returns 0 if a stored
 * total changed by an amount that is not a multiple of `unit`.
 */
function requestsBehind({ kind, net, deleted = 0, commits }: Write, { unit }: Measure): number {
  if (unit === null) return commits;
  if (kind !== "sum") return Math.max(commits, (net + deleted) / unit);
  const steps = Math.round(net / unit);
  return steps > 0 && isNear(net, steps * unit) ? steps : 0;
}
