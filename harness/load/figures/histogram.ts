/** Histograms of latencies. */
import { build, type Histogram } from "hdr-histogram-js";
import type { Micros } from "../../model/target/operation.ts";

/** The largest value of `--timeout`. */
const LATENCY_MICROS_MAX = 600_000_000;

/** Significant digits of a latency. Two take a seventh of the memory of three. */
export type Digits = 2 | 3;

/** A histogram of microseconds. */
export function newHistogram(digits: Digits = 3): Histogram {
  return build({
    lowestDiscernibleValue: 1,
    highestTrackableValue: LATENCY_MICROS_MAX,
    numberOfSignificantValueDigits: digits,
    bitBucketSize: 32,
    useWebAssembly: false,
  });
}

export function recordLatency(histogram: Histogram, latency: Micros): void {
  histogram.recordValue(Math.min(Math.max(1, Math.round(latency)), LATENCY_MICROS_MAX));
}
