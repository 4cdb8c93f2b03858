/**
 * A request that starts late appears slow. Without `--lateness`, this matters only if the lateness is large compared
 * with the measured value. Median lateness is compared with medians, and p99 lateness with thresholds for the tail.
 */
import type { Generated } from "./generator.ts";
import type { BenchTarget } from "./report/bench-report.ts";
import { medianOf } from "./report/key-cost.ts";
import type { Threshold } from "./threshold.ts";

/** The allowed lateness, as a share of the measured value. */
const SHARE_MAX = 0.25;
/** The lateness that an idle machine stays below, at p50 and at p99. */
const USUAL_MICROS = 500;
export const TAIL_MICROS = 5_000;

type Lateness = Generated["lateness"];

/**
 * Describes how late the requests were and what is allowed. Returns null if they were on time. `given` is the value of
 * `--lateness`. A comparison with the base measures in shares of a first use, so only that must be large enough.
 */
export function whyLate(
  lateness: Lateness,
  targets: readonly BenchTarget[],
  given: number | null,
  isOnlyCompared = false,
): string | null {
  if (given !== null) return lateness.p99 > given ? tailText(lateness.p99, given) : null;
  const effect = Math.min(...targets.flatMap(isOnlyCompared ? firstUseOf : effectsOf));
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

/** The values in the report's headline that come from the load: the time that a key adds, and the time of a replay. */
function effectsOf({ classes, comparedWith }: BenchTarget): readonly number[] {
  return classes.flatMap(({ class: name, figures: [median] }) => {
    if (median === undefined) return [];
    if (name === "replay") return median.absolute.value;
    const isOverhead = name === "first-use" && comparedWith === "baseline";
    if (!isOverhead || !median.difference) return [];
    const { value, low, high } = median.difference;
    // For a difference near zero, uses half the width of its confidence interval instead.
    return Math.max(Math.abs(value), (high - low) / 2);
  });
}

function firstUseOf(target: BenchTarget): number {
  return medianOf(target, "first-use")?.absolute.value ?? Infinity;
}

function millis(micros: number): string {
  return `${(micros / 1000).toFixed(1)} ms`;
}
