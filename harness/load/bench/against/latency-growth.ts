/**
 * How much more latency a new key adds on the branch than on the base, at the median. The requests of both are
 * interleaved, so a slow moment of the machine cancels out.
 */
import { median } from "../../../core/median.ts";
import { randomOf } from "../../../core/random.ts";
import type { BenchClass } from "../report/bench-class.ts";
import { type Estimate, SAMPLES_MIN, type ThresholdResult } from "../report/bench-report.ts";
import { contrastOf, type Sample } from "../statistics.ts";
import type { GrowthLimit } from "./growth-limit.ts";

/**
 * Red needs more evidence than a 95 % interval gives, because a gate looks several times, at each route of each pull
 * request. This many half-widths are a confidence of about 99.9 %, even with only ten blocks.
 */
const SURE_HALF_WIDTHS = 2;

type Samples = ReadonlyMap<BenchClass, Sample>;

export interface LatencyGrowth {
  /** In microseconds. `high` is that of a 95 % interval, and `low` that of a 99.9 % interval. */
  readonly growth: Estimate;
  /** The median of a request with a new key on the base. */
  readonly routeMicros: number;
  /** False if a side refuses requests without a key. `growth` is then that of the whole request. */
  readonly hasBaseline: boolean;
}

/** Returns null if a class has too few samples. */
export function latencyGrowthOf(branch: Samples, base: Samples, blocks: number): LatencyGrowth | null {
  const hasBaseline = branch.has("baseline") && base.has("baseline");
  const term = (side: Samples, name: BenchClass, sign: 1 | -1) => ({
    sample: side.get(name) ?? { values: [], blocks: [] },
    sign,
  });
  const before = term(base, "first-use", -1);
  const bare = hasBaseline ? [term(branch, "baseline", -1), term(base, "baseline", 1)] : [];
  const terms = [term(branch, "first-use", 1), before, ...bare];
  if (terms.some(({ sample }) => sample.values.length < SAMPLES_MIN.p50)) return null;
  const { value, low, high } = contrastOf(terms, { blocks, random: randomOf(blocks) });
  const sureLow = Math.min(low, value - (SURE_HALF_WIDTHS * (high - low)) / 2);
  return { growth: { value, low: sureLow, high }, routeMicros: median(before.sample.values), hasBaseline };
}

export function allowedMicros({ share, addend }: GrowthLimit, { routeMicros }: LatencyGrowth): number {
  return share * routeMicros + addend;
}

export function latencyResult(limit: GrowthLimit, found: LatencyGrowth): ThresholdResult["result"] {
  const allowed = allowedMicros(limit, found);
  if (found.growth.high <= allowed) return "met";
  return found.growth.low > allowed ? "missed" : "unknown";
}
