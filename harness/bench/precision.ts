/** When a bench without `--duration` has enough samples. */
import { randomOf } from "../core/random.ts";
import type { BenchClass } from "./report/bench-class.ts";
import { compare, type Estimate } from "./statistics.ts";
import type { Subject } from "./subject.ts";

/** Half of an interval may be this share of its figure. */
const SHARE = { ofDifference: 0.15, ofLatency: 0.1 };
/** A difference near zero is known well enough within this share of the latency. */
const NEGLIGIBLE_SHARE = 0.03;

/** The samples that the medians need, divided by those that they have. At most 1: they have enough. */
export function lackOf({ operation, measurements }: Subject, blocks: number): number {
  const median = (name: BenchClass, other?: BenchClass) => {
    const [sample, reference = null] = [measurements.get(name), other && measurements.get(other)];
    if (!sample?.values.length || reference?.values.length === 0) return undefined;
    return compare(sample, reference, [0.5], { blocks, random: randomOf(blocks) })[0];
  };
  const first = median("first-use", operation.comparedWith);
  const replay = median("replay");
  // More requests would not get other responses.
  if (first === undefined || replay === undefined) return 0;
  const { absolute, difference } = first;
  const lacks = [absolute, replay.absolute].map((one) => lackAt(one, SHARE.ofLatency * one.value));
  if (operation.comparedWith !== "baseline" || difference === null) return Math.max(...lacks);
  const allowed = Math.max(SHARE.ofDifference * Math.abs(difference.value), NEGLIGIBLE_SHARE * absolute.value);
  return Math.max(...lacks, lackAt(difference, allowed));
}

/** Four times as many samples halve an interval. */
function lackAt({ low, high }: Estimate, allowed: number): number {
  return ((high - low) / 2 / allowed) ** 2;
}
