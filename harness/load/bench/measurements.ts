/** What a bench has measured so far: for each class of a target, the latencies by block, and what was not measured. */

import type { Histogram } from "hdr-histogram-js";
import type { Micros } from "../../model/target/operation.ts";
import { newHistogram, recordLatency } from "../figures/histogram.ts";
import type { BenchClass } from "./report/bench-class.ts";
import type { Sample } from "./statistics.ts";

/** The measurements of one class of requests. The counters have the same names as in the report. */
export interface ClassMeasurement extends Sample {
  readonly values: number[];
  readonly blocks: number[];
  /** For each of `values`, when its request was planned to start. */
  readonly plannedAt: Micros[];
  readonly histogram: Histogram;
  /** When each expected response arrived. */
  readonly servedAt: Micros[];
  /** When each shed request ended: with 429, 503, or a timeout. */
  readonly shedAt: Micros[];
  /** Counts the unexpected responses of this class by status, such as a replay for a conflict that arrived too late. */
  readonly strayed: Map<number, number>;
  /** How many unexpected responses were conflicts that found their key free. Only these are left out of the samples. */
  unmeasured: number;
  /**
   * The number of requests without a response. They count as latency samples, with the time that a client would have
   * waited.
   */
  unanswered: number;
  /** How many of the unanswered requests timed out. */
  timedOut: number;
  /** Requests that were not sent because they needed a used key, and no such key existed. */
  impossible: number;
  /** The requests that got 429, with `--url` or `--rate-limit`. They count in no other statistic. */
  throttled: number;
}

export function newMeasurement(): ClassMeasurement {
  return {
    values: [],
    blocks: [],
    plannedAt: [],
    histogram: newHistogram(),
    servedAt: [],
    shedAt: [],
    strayed: new Map(),
    unmeasured: 0,
    unanswered: 0,
    timedOut: 0,
    impossible: 0,
    throttled: 0,
  };
}

export function strayedOf({ strayed }: ClassMeasurement): number {
  return [...strayed.values()].reduce((sum, count) => sum + count, 0);
}

export function measure(measurement: ClassMeasurement, block: number, plannedAt: Micros, latency: Micros): void {
  measurement.values.push(latency);
  measurement.blocks.push(block);
  measurement.plannedAt.push(plannedAt);
  recordLatency(measurement.histogram, latency);
}

export type Measurements = ReadonlyMap<BenchClass, ClassMeasurement>;
