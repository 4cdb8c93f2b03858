/** The counts and latencies of a time span. Tallies add up exactly, even across shards. */

import { decodeFromCompressedBase64, encodeIntoCompressedBase64, type Histogram } from "hdr-histogram-js";
import type { Micros, Outcome } from "../../model/target/operation.ts";
import type { LoadFigures } from "../report/load-report.ts";
import { type Digits, newHistogram, recordLatency } from "./histogram.ts";

const COUNTS = ["operations", "notStarted", "completed", "requests", "shed", "errors"] as const;

export interface RequestEnding {
  readonly isSuccess: boolean;
  /** A conflict or a refused mismatch is neither an error nor a success. */
  readonly isError: boolean;
  readonly isShed: boolean;
  readonly outcome?: Outcome;
}

export class Tally {
  operations = 0;
  notStarted = 0;
  completed = 0;
  requests = 0;
  shed = 0;
  errors = 0;
  failedSetups = 0;
  readonly #statuses = new Map<number | string, number>();
  readonly #latencies: Histogram;
  /** Fast refusals lower the median of all requests, so the two kinds are also kept apart. */
  readonly #successes: Histogram;
  readonly #refusals: Histogram;
  /** The tally of each operation in a mix. */
  #parts: Map<string, Tally> | null = null;

  constructor(digits: Digits = 3) {
    this.#latencies = newHistogram(digits);
    this.#successes = newHistogram(digits);
    this.#refusals = newHistogram(digits);
  }

  /** Builds one tally by adding up figures from reports. */
  static of(parts: readonly LoadFigures[], digits: Digits = 3): Tally {
    const tally = new Tally(digits);
    for (const part of parts) {
      tally.#addReported(part);
      for (const [name, own] of Object.entries(part.byOperation ?? {})) tally.partOf(name).#addReported(own);
    }
    return tally;
  }

  /** The tally of one operation in a mix. Its counts are not added to this tally automatically. */
  partOf(name: string): Tally {
    this.#parts ??= new Map();
    let part = this.#parts.get(name);
    if (part === undefined) {
      part = new Tally();
      this.#parts.set(name, part);
    }
    return part;
  }

  countRequest(latency: Micros, { isSuccess, isError, isShed, outcome }: RequestEnding): void {
    this.requests += 1;
    if (outcome !== undefined) this.#countStatus(statusOf(outcome), 1);
    if (isError) this.errors += 1;
    if (isShed) this.shed += 1;
    recordLatency(this.#latencies, latency);
    recordLatency(isSuccess ? this.#successes : this.#refusals, latency);
  }

  add(other: Tally): void {
    this.#add(other, other.#latencies);
    for (const [status, count] of other.#statuses) this.#countStatus(status, count);
    this.#successes.add(other.#successes);
    this.#refusals.add(other.#refusals);
    for (const [name, part] of other.#parts ?? []) this.partOf(name).add(part);
  }

  latencyAt(percent: number): Micros {
    return this.#latencies.getValueAtPercentile(percent);
  }

  /** For a mix: the tallies of the operations counted so far. */
  get parts(): ReadonlyMap<string, Tally> | null {
    return this.#parts;
  }

  /** Callers must not change this histogram. */
  get latencies(): Histogram {
    return this.#latencies;
  }

  figures(atMs: number, durationMs: number): LoadFigures {
    const { operations, notStarted, completed, requests, shed, errors } = this;
    const rateOf = (count: number): number => (durationMs > 0 ? Math.round((count * 100_000) / durationMs) / 100 : 0);
    return {
      atMs: Math.round(atMs),
      durationMs: Math.round(durationMs),
      operations,
      notStarted,
      completed,
      requests,
      shed,
      errors,
      offeredRate: rateOf(operations + notStarted),
      achievedRate: rateOf(completed),
      requestRate: rateOf(requests),
      latencyMicros: requests === 0 ? null : percentilesOf(this.#latencies),
      histogram: encodeIntoCompressedBase64(this.#latencies),
      ...(this.#successes.totalCount > 0 && { successes: latenciesOf(this.#successes) }),
      ...(this.#refusals.totalCount > 0 && { refusals: latenciesOf(this.#refusals) }),
      ...(this.#statuses.size > 0 && { statuses: Object.fromEntries(this.#statuses) }),
      ...(this.failedSetups > 0 && { failedSetups: this.failedSetups }),
      ...(this.#parts && {
        byOperation: Object.fromEntries([...this.#parts].map(([name, part]) => [name, part.figures(atMs, durationMs)])),
      }),
    };
  }

  #countStatus(status: number | string, count: number): void {
    this.#statuses.set(status, (this.#statuses.get(status) ?? 0) + count);
  }

  #addReported(figures: LoadFigures): void {
    const decoded = ({ histogram }: { histogram: string }) => decodeFromCompressedBase64(histogram, 32, false);
    this.#add(figures, decoded(figures));
    for (const [status, count] of Object.entries(figures.statuses ?? {}))
      this.#countStatus(Number(status) || status, count);
    if (figures.successes) this.#successes.add(decoded(figures.successes));
    if (figures.refusals) this.#refusals.add(decoded(figures.refusals));
  }

  #add(counts: Pick<LoadFigures, (typeof COUNTS)[number] | "failedSetups">, latencies: Histogram): void {
    this.failedSetups += counts.failedSetups ?? 0;
    for (const name of COUNTS) this[name] += counts[name];
    this.#latencies.add(latencies);
  }
}

function statusOf(outcome: Outcome): number | string {
  if (outcome.kind === "responded") return outcome.status;
  return outcome.reason === "timeout" ? "timeout" : "no response";
}

function latenciesOf(histogram: Histogram) {
  return {
    requests: histogram.totalCount,
    latencyMicros: percentilesOf(histogram),
    histogram: encodeIntoCompressedBase64(histogram),
  };
}

function percentilesOf(histogram: Histogram) {
  const at = (percent: number): Micros => histogram.getValueAtPercentile(percent);
  return { p50: at(50), p90: at(90), p99: at(99), "p99.9": at(99.9), max: at(100) };
}
