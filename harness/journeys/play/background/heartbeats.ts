/**
 * Finds the sweeps and heartbeats that are too slow to be observed before the first request. They follow a clock, and not the
 * requests. Such a statement is excused only while it keeps its beat and its result, and the stores are compared anyway.
 */

/** A faster one is observed before the first request. */
const PERIOD_MS_MIN = 1_000;
/** A sweep may send one statement for each of its queues. */
const ROUND_MS = 300;
/** A timer is this exact on a busy machine. */
const SLACK = { share: 0.03, ms: 100 };

export interface Beat {
  readonly process: unknown;
  readonly at: number;
  readonly result: string;
  /** It has found nothing. */
  readonly isFruitless: boolean;
  /** A request in flight may have sent it. */
  readonly mayBeAsked: boolean;
}

interface Round {
  readonly at: number;
  readonly result: string;
  /** Since the round before it. */
  readonly periodMs: number;
  readonly isSteady: boolean;
}

export class Heartbeats {
  /** By process and statement. */
  readonly #last = new Map<string, Round>();
  readonly #ofRequests = new Set<string>();
  #causedAt = -Infinity;

  /** A request, a job, or a restore can explain the next writes. */
  noteCause(at = performance.now()): void {
    this.#causedAt = at;
  }

  /** Equal plays follow each other at a steady pace too, so their statements are never excused. */
  noteWork(names: readonly string[]): void {
    for (const name of names) this.#ofRequests.add(name);
  }

  isDue(name: string, process: unknown, at = performance.now()): boolean {
    const last = this.#last.get(`${process} ${name}`);
    if (!last?.isSteady || this.#ofRequests.has(name)) return false;
    return at - last.at < ROUND_MS || isOnBeat(last, at);
  }

  /** True: this one is housekeeping. A write must first have come three times while nothing else happened. */
  note(name: string, { process, at, result, isFruitless, mayBeAsked }: Beat): boolean {
    if (this.#ofRequests.has(name)) return false;
    const id = `${process} ${name}`;
    const last = this.#last.get(id);
    if (last?.result !== result) {
      this.#last.set(id, { at, result, periodMs: 0, isSteady: false });
      return false;
    }
    if (at - last.at < ROUND_MS) return last.isSteady;
    const isUncaused = !mayBeAsked && (isFruitless || this.#causedAt < last.at - last.periodMs);
    const isSteady = isOnBeat(last, at) && (last.isSteady || isUncaused);
    this.#last.set(id, { at, result, periodMs: at - last.at, isSteady });
    return isSteady;
  }
}

function isOnBeat({ at: lastAt, periodMs }: Round, at: number): boolean {
  return periodMs >= PERIOD_MS_MIN && Math.abs(at - lastAt - periodMs) <= SLACK.share * periodMs + SLACK.ms;
}
