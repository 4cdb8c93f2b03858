/** Decides when a bench without `--duration` has enough samples. */
import { randomOf } from "../../core/random.ts";
import type { GrowthLimits } from "./against/growth-limit.ts";
import { latencyGrowthOf, latencyResult } from "./against/latency-growth.ts";
import { type BenchClass, MAIN_CLASSES } from "./report/bench-class.ts";
import { type Estimate, SAMPLES_MIN } from "./report/bench-report.ts";
import { compare } from "./statistics.ts";
import type { Subject } from "./subject.ts";

/** The allowed half-width of a confidence interval, as a share of its value. */
const SHARE = { ofDifference: 0.15, ofLatency: 0.1 };
/** For a difference near zero, a precision of this share of the latency is enough. */
const NEGLIGIBLE_SHARE = 0.03;

/** The ratio of needed samples to collected samples, for the medians. A value of 1 or less means enough. */
export function lackOf({ operation, measurements }: Subject, blocks: number): number {
  const median = (name: BenchClass, other?: BenchClass) => {
    const [sample, reference = null] = [measurements.get(name), other && measurements.get(other)];
    if (!sample?.values.length || reference?.values.length === 0) return undefined;
    return compare(sample, reference, [0.5], { blocks, random: randomOf(blocks) })[0];
  };
  const first = median("first-use", operation.comparedWith);
  const replay = median("replay");
  // Stops if a class has no samples, because more requests would get the same responses.
  if (first === undefined || replay === undefined) return 0;
  const { absolute, difference } = first;
  const lacks = [absolute, replay.absolute].map((one) => lackAt(one, SHARE.ofLatency * one.value));
  if (operation.comparedWith !== "baseline" || difference === null) return Math.max(...lacks);
  const allowed = Math.max(SHARE.ofDifference * Math.abs(difference.value), NEGLIGIBLE_SHARE * absolute.value);
  return Math.max(...lacks, lackAt(difference, allowed));
}

/** Like `lackOf`, for the branch and its base. The samples double, so that the bench looks only a few times. */
export function lackOfGrowth([branch, base]: readonly Subject[], { all }: GrowthLimits, blocks: number): number {
  const found = branch && base && latencyGrowthOf(branch.measurements, base.measurements, blocks);
  return found && all.some((limit) => limit.figure === "p50" && latencyResult(limit, found) === "unknown") ? 2 : 0;
}

/** How many more samples each class needs for a p99. A class without any sample would get none from more requests. */
export function missingForTail(subjects: readonly Subject[]): number {
  const counts = subjects.flatMap(({ measurements }) =>
    MAIN_CLASSES.map((name) => measurements.get(name)?.values.length || Infinity),
  );
  return Math.max(0, SAMPLES_MIN.p99 - Math.min(...counts));
}

/**
 * The factor by which the samples must grow to reach the allowed precision. It is squared, because halving a confidence
 * interval takes four times the samples.
 */
function lackAt({ low, high }: Estimate, allowed: number): number {
  return ((high - low) / 2 / allowed) ** 2;
}
