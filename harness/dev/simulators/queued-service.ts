/** A service with one queue and some workers, in virtual time. A search for the highest rate can try it. */
import { randomOf } from "../../core/random.ts";
import { StepTally } from "../../load/figures/step-tally.ts";
import type { Trial } from "../../load/shapes/rate-search.ts";
import { inFlightMax, resultOf, trialMs } from "../../load/shapes/trial.ts";
import type { LoadThreshold } from "../../load/thresholds.ts";

export interface QueuedSettings {
  /** Operations per second, once the service is warm. */
  readonly capacity: number;
  /** How much the work varies between requests, from 0 to 1. */
  readonly spread?: number;
  /** Once in about three seconds, the machine pauses for up to this long. */
  readonly pauseMs?: number;
  /** The service begins at half its speed, and is nearly warm after this many requests. */
  readonly warmsAfter?: number;
}

const WORKERS = 8;
const PAUSE_EVERY_SECONDS = 3;
const CONFIRM_MS = 10_000;
const SUCCESS = { isSuccess: true, isError: false, isShed: false };

export class QueuedService {
  /** The time of all steps, and of emptying the queue after each. */
  seconds = 0;
  readonly usualMs: number;
  readonly #settings: QueuedSettings;
  readonly #random;
  #served = 0;

  constructor(settings: QueuedSettings, seed: number) {
    this.#settings = settings;
    this.#random = randomOf(seed);
    this.usualMs = (WORKERS * 1000) / settings.capacity;
  }

  trialWith(thresholds: readonly LoadThreshold[]): Trial {
    return async (rate, kind) => {
      const durationMs = trialMs(rate, kind, this.usualMs, CONFIRM_MS);
      return resultOf(this.step(rate, durationMs, inFlightMax(rate, this.usualMs, thresholds)), thresholds);
    };
  }

  step(rate: number, durationMs: number, limit = Infinity): StepTally {
    const step = new StepTally("search", 0, durationMs * 1000);
    let freeAt = Array.from({ length: WORKERS }, () => 0);
    /** When each operation ends, in order. */
    const ends: number[] = [];
    for (let at = 0; at < step.until && !step.isOverrun; at += 1_000_000 / rate) {
      while ((ends[step.completed] ?? Infinity) <= at) step.completed += 1;
      step.countStart(at, ends.length - step.completed);
      step.isOverrun = ends.length - step.completed > limit;
      if (this.#random.next() < 1 / (PAUSE_EVERY_SECONDS * rate)) {
        const micros = this.#random.next() * (this.#settings.pauseMs ?? 0) * 1000;
        freeAt = freeAt.map((time) => Math.max(at, time) + micros);
      }
      const first = Math.min(...freeAt);
      const end = Math.max(at, first) + this.#workMicros();
      freeAt[freeAt.indexOf(first)] = end;
      ends.splice(ends.findLastIndex((one) => one <= end) + 1, 0, end);
      step.countRequest(end - at, SUCCESS);
    }
    this.seconds += Math.max(...freeAt) / 1_000_000;
    return step;
  }

  #workMicros(): number {
    const { spread = 0, warmsAfter = 1 } = this.#settings;
    this.#served += 1;
    const coldness = 1 + Math.exp((-3 * this.#served) / warmsAfter);
    return this.usualMs * 1000 * coldness * (1 - spread - spread * Math.log(1 - this.#random.next()));
  }
}
