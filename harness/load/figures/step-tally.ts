/**
 * The counts and latencies of one step of a load. Also detects whether the service or the load generator falls behind.
 */

import type { Micros } from "../../model/target/operation.ts";
import type { LoadStep } from "../report/load-report.ts";
import { newHistogram, recordLatency } from "./histogram.ts";
import { Tally } from "./tally.ts";

/**
 * The service counts as falling behind if its backlog grows by more than this share of the started operations, and by
 * more than `GROWTH_MIN`.
 */
const GROWTH_SHARE_MAX = 0.03;
const GROWTH_MIN = 2;
const FIFTHS = 5;

export type MeasuredStep = Omit<LoadStep, "isHeld" | "missed">;

/** How many operations had succeeded at a moment, counted from an arbitrary zero. */
interface Progress {
  readonly at: Micros;
  readonly served: number;
}

export class StepTally extends Tally {
  readonly kind: LoadStep["kind"];
  readonly from: Micros;
  until: Micros;
  /** True if the step ended early, because the service was far behind. */
  isOverrun = false;
  #steady: Progress | undefined;
  readonly #latest = { at: 0, served: 0 };
  readonly #lateness = newHistogram(2);
  /** The smallest backlog in each fifth of the step. Using the minimum ignores short pauses of the service. */
  readonly #backlogs = Array.from({ length: FIFTHS }, () => Infinity);
  readonly #starts = Array.from({ length: FIFTHS }, () => 0);

  constructor(kind: LoadStep["kind"], from: Micros, until: Micros) {
    super();
    this.kind = kind;
    this.from = from;
    this.until = until;
  }

  /** `backlog`: how many operations of the load have had no success so far. */
  countStart(at: Micros, backlog: number): void {
    this.operations += 1;
    const fifth = Math.min(FIFTHS - 1, Math.floor(((at - this.from) / (this.until - this.from)) * FIFTHS));
    this.#backlogs[fifth] = Math.min(this.#backlogs[fifth] ?? 0, backlog);
    this.#starts[fifth] = (this.#starts[fifth] ?? 0) + 1;
    this.#latest.at = at;
    this.#latest.served = this.operations - backlog;
    if (fifth > 0) this.#steady ??= { ...this.#latest };
  }

  /** The successes per second after the first fifth of the step. Not a number if the step was too short. */
  get servedRate(): number {
    const { at, served } = this.#steady ?? this.#latest;
    return ((this.#latest.served - served) / (this.#latest.at - at)) * 1_000_000;
  }

  countLateness(late: Micros): void {
    recordLatency(this.#lateness, late);
  }

  /** `began`: the start of the load. */
  measured(began: Micros): MeasuredStep {
    return {
      ...this.figures((this.from - began) / 1000, (this.until - this.from) / 1000),
      kind: this.kind,
      keepsUp: !this.isOverrun && this.#keepsUp(),
      lateMicros: this.#lateness.getValueAtPercentile(99),
    };
  }

  /** Ignores the first two fifths, in which the service reaches a steady state. */
  #keepsUp(): boolean {
    const [, , middle = Infinity, , end = Infinity] = this.#backlogs;
    if (middle === Infinity || end === Infinity) return true;
    const started = (this.#starts[2] ?? 0) + (this.#starts[3] ?? 0);
    return end - middle <= Math.max(GROWTH_MIN, started * GROWTH_SHARE_MAX);
  }
}
