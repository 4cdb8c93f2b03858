/** The latencies of a tally in the buckets of a Prometheus histogram. */
import type { JsHistogram } from "hdr-histogram-js";
import type { Tally } from "../figures/tally.ts";

export const BOUNDS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

interface Buckets {
  readonly count: number;
  readonly seconds: number;
  /** For each bound, the number of requests that took at most that long. */
  readonly upTo: readonly number[];
}

/** Caches the buckets. A long ramp has thousands of steps, and only the latest still change. */
const known = new WeakMap<Tally, Buckets>();

export function bucketsOf(tally: Tally): Buckets {
  const before = known.get(tally);
  if (before?.count === tally.requests) return before;
  const histogram = tally.latencies as JsHistogram;
  const upTo = BOUNDS_SECONDS.map(() => 0);
  let [count, seconds] = [0, 0];
  for (let index = 0; count < histogram.totalCount; index += 1) {
    const here = histogram.getCountAtIndex(index);
    if (here === 0) continue;
    const value = histogram.valueFromIndex(index) / 1_000_000;
    count += here;
    seconds += here * value;
    for (const [place, bound] of BOUNDS_SECONDS.entries()) if (value <= bound) upTo[place] = count;
  }
  const buckets = { count, seconds, upTo };
  known.set(tally, buckets);
  return buckets;
}
