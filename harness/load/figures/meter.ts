/** Counts each operation and request of a load: per step, over time, and for the progress line. */
import type { Micros } from "../../model/target/operation.ts";
import type { LoadFigures, LoadStep } from "../report/load-report.ts";
import type { RecoveryWatch } from "./recovery-watch.ts";
import { StepTally } from "./step-tally.ts";
import { type RequestEnding, Tally } from "./tally.ts";
import { Timeline } from "./timeline.ts";

/** Errors of the load generator's own machine. They say nothing about the target. */
const OWN_ERRORS: Readonly<Record<string, string>> = {
  EMFILE: "it had too many open files: raise `ulimit -n`",
  ENFILE: "the machine had too many open files",
  EADDRNOTAVAIL: "the machine ran out of local ports",
  ENOBUFS: "the machine ran out of network buffers",
};

export class Meter {
  readonly steps: StepTally[] = [];
  readonly timeline = new Timeline();
  /** The start of the first step. */
  began: Micros = 0;
  /** Requests without an outcome so far. */
  inFlight = 0;
  /** The number of requests that got a 5xx or no response, and so may or may not have taken effect. */
  uncertain = 0;
  recovery: RecoveryWatch | null = null;
  generatorFailure: string | null = null;
  /** True if `--budget` ended a search. */
  isOverBudget = false;
  /** The CPU share of other processes during the traffic, from 0 to 1. */
  otherWork = 0;
  /** The reason for the first failed setup, or null. */
  setupFailure: string | null = null;
  readonly #isMix: boolean;
  #live = new Tally(2);
  #backlog = 0;

  /** `isMix` is true if the load sends several kinds of operation. Each step then also counts them separately. */
  constructor(isMix = false) {
    this.#isMix = isMix;
  }

  begin(kind: LoadStep["kind"], from: Micros, durationMs: number): StepTally {
    if (this.steps.length === 0) this.began = from;
    const step = new StepTally(kind, from, from + durationMs * 1000);
    this.steps.push(step);
    return step;
  }

  countStart(step: StepTally, name: string, at: Micros): void {
    if (this.#isMix) step.partOf(name).operations += 1;
    step.countStart(at, this.#backlog);
    this.#backlog += 1;
    this.#live.operations += 1;
    this.#pointAt(at).operations += 1;
  }

  countNotStarted(step: StepTally, dueAt: Micros, count = 1): void {
    step.notStarted += count;
    this.#pointAt(dueAt).notStarted += count;
  }

  countFailedSetup(step: StepTally, name: string, failure: string): void {
    this.setupFailure ??= failure;
    step.failedSetups += 1;
    if (this.#isMix) step.partOf(name).failedSetups += 1;
  }

  countSuccess(name: string, at: Micros): void {
    this.#backlog -= 1;
    this.#live.completed += 1;
    this.#pointAt(at).completed += 1;
    const step = this.steps.at(-1);
    if (step === undefined || at > step.until) return;
    step.completed += 1;
    if (this.#isMix) step.partOf(name).completed += 1;
  }

  countRequest(step: StepTally, name: string, at: Micros, latency: Micros, ending: RequestEnding): void {
    if (this.#isMix) step.partOf(name).countRequest(latency, ending);
    step.countRequest(latency, ending);
    this.#live.countRequest(latency, ending);
    this.#pointAt(at).countRequest(latency, ending);
  }

  /** Records a connection error that the load generator's own machine caused. `reason` is the error code. */
  noteRefusal(reason: string): void {
    if (Object.hasOwn(OWN_ERRORS, reason)) this.generatorFailure ??= OWN_ERRORS[reason] ?? null;
  }

  /** Returns the counts since the previous call, and resets them. */
  takeLive(): Tally {
    const live = this.#live;
    this.#live = new Tally(2);
    return live;
  }

  /** From the start of the first step to the end of the last. */
  get durationMs(): number {
    return ((this.steps.at(-1)?.until ?? this.began) - this.began) / 1000;
  }

  total(): LoadFigures {
    const total = new Tally();
    for (const step of this.steps) total.add(step);
    return total.figures(0, this.durationMs);
  }

  #pointAt(at: Micros): Tally {
    return this.timeline.at((at - this.began) / 1000);
  }
}
