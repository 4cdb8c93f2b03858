/** What a bench has measured so far: for each class of a target, the latencies by block, and what was not measured. */
import { build, type Histogram } from "hdr-histogram-js";
import type { Micros } from "../model/target/operation.ts";
import type { BenchClass } from "../report/bench-class.ts";
import type { Sample } from "./statistics.ts";

/** The longest time limit of an answer (`--timeout`). */
const LATENCY_MICROS_MAX = 600_000_000;

/** The counts have the names that they have in the report. */
export interface ClassMeasurement extends Sample {
  readonly values: number[];
  readonly blocks: number[];
  readonly histogram: Histogram;
  /**
   * By status, how many requests got an answer that their class is not about, such as a conflict that came too late.
   */
  readonly strayed: Map<number, number>;
  /**
   * How many of those were conflicts that found their key free, so that they waited for nothing. The others are
   * samples.
   */
  unmeasured: number;
  /** Requests without an answer. They are samples, with the time that their client would have waited. */
  unanswered: number;
  /** Requests that were not sent because they needed a used key, and there was none. */
  impossible: number;
}

export function newMeasurement(): ClassMeasurement {
  return {
    values: [],
    blocks: [],
    histogram: newHistogram(),
    strayed: new Map(),
    unmeasured: 0,
    unanswered: 0,
    impossible: 0,
  };
}

export function strayedOf({ strayed }: ClassMeasurement): number {
  return [...strayed.values()].reduce((sum, count) => sum + count, 0);
}

/** Of microseconds, exact to a thousandth of their value. */
export function newHistogram(): Histogram {
  return build({
    lowestDiscernibleValue: 1,
    highestTrackableValue: LATENCY_MICROS_MAX,
    numberOfSignificantValueDigits: 3,
    bitBucketSize: 32,
    useWebAssembly: false,
  });
}

export function measure(measurement: ClassMeasurement, block: number, latency: Micros): void {
  measurement.values.push(latency);
  measurement.blocks.push(block);
  measurement.histogram.recordValue(Math.min(Math.max(1, Math.round(latency)), LATENCY_MICROS_MAX));
}

export type Measurements = ReadonlyMap<BenchClass, ClassMeasurement>;
