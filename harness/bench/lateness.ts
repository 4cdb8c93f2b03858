/**
 * A request that starts late seems slow. Without `--lateness`, that matters only if it is large beside the figure that
 * is measured: the usual lateness beside a median, and the lateness at p99 beside the limit for a tail.
 */
import type { Generated } from "./generator.ts";
import type { BenchTarget } from "./report/bench-report.ts";
import type { Threshold } from "./threshold.ts";

/** Of the figure. */
const SHARE_MAX = 0.25;
/** An idle machine stays below these, at p50 and at p99. */
const USUAL_MICROS = 500;
export const TAIL_MICROS = 5_000;

type Lateness = Generated["lateness"];

/** Says how late the requests were, and what is allowed. Null: they were in time. `given`: the value of `--lateness`. */
export function whyLate(lateness: Lateness, targets: readonly BenchTarget[], given: number | null): string | null {
  if (given !== null) return lateness.p99 > given ? tailText(lateness.p99, given) : null;
  const effect = Math.min(...targets.flatMap(effectsOf));
  const allowed = Math.max(USUAL_MICROS, SHARE_MAX * effect);
  if (lateness.p50 <= allowed) return null;
  return `half of the requests started more than ${millis(lateness.p50)} late, which is too much to measure ${millis(effect)}`;
}

export function isTooLateFor({ figure, kind, limit }: Threshold, lateness: Lateness, given: number | null): boolean {
  if (given !== null || figure === "p50" || figure === "shed") return false;
  return lateness.p99 > Math.max(TAIL_MICROS, kind === "ratio" ? 0 : SHARE_MAX * limit);
}

export function tailText(found: number, allowed: number): string {
  return `1 % of the requests started more than ${millis(found)} late, and ${millis(allowed)} is allowed`;
}

/** The figures of the first sentence that come from the load: what a key adds, and the time of a replay. */
function effectsOf({ classes, comparedWith }: BenchTarget): readonly number[] {
  return classes.flatMap(({ class: name, figures: [median] }) => {
    if (median === undefined) return [];
    if (name === "replay") return median.absolute.value;
    const isOverhead = name === "first-use" && comparedWith === "baseline";
    if (!isOverhead || !median.difference) return [];
    const { value, low, high } = median.difference;
    // A difference near zero says only that it lies within its interval.
    return Math.max(Math.abs(value), (high - low) / 2);
  });
}

function millis(micros: number): string {
  return `${(micros / 1000).toFixed(1)} ms`;
}
