/**
 * Computes quantiles with 95 % confidence intervals by a block bootstrap. It resamples blocks instead of requests,
 * because requests that are close in time are fast or slow together. Both sides of a difference use the same blocks, so
 * a slowdown that affected both cancels out.
 */
import type { Random } from "../../core/random.ts";
import type { Estimate } from "./report/bench-report.ts";

/** Latencies of one class. `values[i]` was measured in block `blocks[i]`. */
export interface Sample {
  readonly values: readonly number[];
  readonly blocks: readonly number[];
}

export interface Compared {
  readonly absolute: Estimate;
  /** The difference from the reference sample. Null if there is no reference. */
  readonly difference: Estimate | null;
  readonly ratio: Estimate | null;
}

export interface BootstrapOptions {
  readonly blocks: number;
  readonly random: Random;
  readonly resamples?: number;
}

const RESAMPLES = 1_000;
const TAIL = 0.025;
/** The z-score for a two-sided 95 % interval, which leaves `TAIL` on each side. */
const NORMAL = 1.959964;

/** The smallest value that at least this share of all values does not exceed. `sorted` must not be empty. */
export function quantile(sorted: ArrayLike<number>, share: number): number {
  const rank = Math.max(1, Math.ceil(share * sorted.length - 1e-9));
  return sorted[Math.min(rank, sorted.length) - 1] ?? Number.NaN;
}

/** The quantiles of a sample compared with those of `reference`. `shares` must ascend, and no sample may be empty. */
export function compare(
  sample: Sample,
  reference: Sample | null,
  shares: readonly number[],
  { blocks, random, resamples = RESAMPLES }: BootstrapOptions,
): readonly Compared[] {
  const one = ordered(sample);
  const other = reference === null ? null : ordered(reference);
  const draws = shares.map(() => ({ absolute: [] as number[], difference: [] as number[], ratio: [] as number[] }));
  const weights = new Int32Array(blocks);
  for (let round = 0; round < resamples; round += 1) {
    drawBlocks(weights, random);
    const ours = weightedQuantiles(one, weights, shares);
    const theirs = other === null ? null : weightedQuantiles(other, weights, shares);
    // Skips this resample if none of its blocks has values for one of the two samples.
    if (ours === null || (other !== null && theirs === null)) continue;
    for (const [index, draw] of draws.entries()) {
      const value = ours[index] ?? Number.NaN;
      draw.absolute.push(value);
      if (theirs === null) continue;
      draw.difference.push(value - (theirs[index] ?? Number.NaN));
      draw.ratio.push(value / (theirs[index] ?? Number.NaN));
    }
  }
  const stretch = stretchFor(sample);
  return shares.map((share, index) => {
    const value = quantile(one.values, share);
    const base = other === null ? null : quantile(other.values, share);
    const draw = draws[index] ?? { absolute: [], difference: [], ratio: [] };
    return {
      absolute: widened(scaled(estimate(value, draw.absolute), stretch), one.values, share),
      difference: base === null ? null : stretched(estimate(value - base, draw.difference), stretch),
      ratio: base === null ? null : scaled(estimate(value / base, draw.ratio), stretch),
    };
  });
}

/** The sum of the medians of some samples, each with its sign. No sample may be empty. */
export function contrastOf(
  terms: readonly { readonly sample: Sample; readonly sign: 1 | -1 }[],
  { blocks, random, resamples = RESAMPLES }: BootstrapOptions,
): Estimate {
  const all = terms.map(({ sample, sign }) => ({ sorted: ordered(sample), sign }));
  const weights = new Int32Array(blocks).fill(1);
  const contrast = (): number =>
    all.reduce(
      (sum, { sorted, sign }) => sum + sign * (weightedQuantiles(sorted, weights, [0.5])?.[0] ?? Number.NaN),
      0,
    );
  const value = contrast();
  const draws = Array.from({ length: resamples }, () => {
    drawBlocks(weights, random);
    return contrast();
  });
  const stretch = Math.max(...terms.map(({ sample }) => stretchFor(sample)));
  return stretched(estimate(value, draws.filter(Number.isFinite)), stretch);
}

/** Values in ascending order, each with its block. */
interface Ordered {
  readonly values: Float64Array;
  readonly blocks: Int32Array;
}

function ordered({ values, blocks }: Sample): Ordered {
  const order = Array.from(values.keys()).sort((one, other) => (values[one] ?? 0) - (values[other] ?? 0));
  return {
    values: Float64Array.from(order, (index) => values[index] ?? 0),
    blocks: Int32Array.from(order, (index) => blocks[index] ?? 0),
  };
}

/** Draws as many blocks as there are, with replacement. `weights` then says how often each was drawn. */
function drawBlocks(weights: Int32Array, random: Random): void {
  weights.fill(0);
  for (let draw = 0; draw < weights.length; draw += 1) {
    const block = random.below(weights.length);
    weights[block] = (weights[block] ?? 0) + 1;
  }
}

/** Quantiles of the sample that has each value as often as its block was drawn; null if that sample is empty. */
function weightedQuantiles({ values, blocks }: Ordered, weights: Int32Array, shares: readonly number[]) {
  let total = 0;
  for (let index = 0; index < blocks.length; index += 1) total += weights[blocks[index] ?? 0] ?? 0;
  if (total === 0) return null;
  const found: number[] = [];
  let seen = 0;
  for (let index = 0; index < values.length && found.length < shares.length; index += 1) {
    seen += weights[blocks[index] ?? 0] ?? 0;
    while (found.length < shares.length && seen >= Math.max(1, Math.ceil((shares[found.length] ?? 1) * total - 1e-9))) {
      found.push(values[index] ?? Number.NaN);
    }
  }
  return found;
}

/**
 * Widens the interval to at least the ranks that enclose the true quantile of independent samples. A resample has no
 * value above the largest measured one, so the bootstrap interval alone is too narrow near the tail of a small sample.
 */
function widened({ value, low, high }: Estimate, sorted: Float64Array, share: number): Estimate {
  const ranks = ranksAround(share, sorted.length);
  return {
    value,
    low: Math.min(low, sorted[ranks.low - 1] ?? low),
    high: Math.max(high, sorted[ranks.high - 1] ?? high),
  };
}

/**
 * The 1-based ranks that enclose the true quantile with 95 % confidence. The number of samples below it has a binomial
 * distribution.
 */
function ranksAround(share: number, count: number): { readonly low: number; readonly high: number } {
  // Uses logarithms, because the first terms of a large sample would underflow.
  let log = count * Math.log(1 - share);
  let below = 0;
  let low = 1;
  for (let rank = 0; rank < count; rank += 1) {
    if (1 - below <= TAIL) return { low, high: Math.max(1, rank) };
    below += Math.exp(log);
    if (below <= TAIL) low = rank + 1;
    log += Math.log((count - rank) / (rank + 1)) + Math.log(share / (1 - share));
  }
  return { low, high: count };
}

function estimate(value: number, draws: number[]): Estimate {
  draws.sort((one, other) => one - other);
  return { value, low: quantile(draws, TAIL), high: quantile(draws, 1 - TAIL) };
}

/**
 * The factor by which a bootstrap interval must be widened: 1.22 for ten blocks. Resamples of n blocks vary too little
 * by the factor sqrt((n - 1) / n). Their spread is also only an estimate, which requires Student's t.
 */
function stretchFor({ blocks }: Sample): number {
  const sizes = new Map<number, number>();
  for (const block of blocks) sizes.set(block, (sizes.get(block) ?? 0) + 1);
  // The effective number of blocks. Rounds have blocks of different sizes, and small blocks count for less.
  const count = Math.max(2, blocks.length ** 2 / [...sizes.values()].reduce((sum, size) => sum + size ** 2, 0));
  const [freedom, square] = [count - 1, NORMAL ** 2];
  // The Cornish-Fisher series for the quantile of t, divided by that of the normal distribution.
  const student = 1 + (square + 1) / (4 * freedom) + (5 * square ** 2 + 16 * square + 3) / (96 * freedom ** 2);
  return student * Math.sqrt(count / freedom);
}

function stretched({ value, low, high }: Estimate, stretch: number): Estimate {
  const margin = ((stretch - 1) * (high - low)) / 2;
  return { value, low: low - margin, high: high + margin };
}

/** Like `stretched`, but on a logarithmic scale, for a value that cannot be negative. */
function scaled({ value, low, high }: Estimate, stretch: number): Estimate {
  const margin = low > 0 ? (high / low) ** ((stretch - 1) / 2) : 1;
  return { value, low: low / margin, high: high * margin };
}
