/**
 * Recognises periodic statements, such as heartbeats, that are too rare to be observed before the first request.
 * A statement counts as periodic only while its interval and its result stay the same. Its writes are still compared.
 */

/** A statement with a shorter period is already recognised while the service idles before the first request. */
const PERIOD_MS_MIN = 1_000;
/** Repeats within this time count as one timer tick, because a cleanup task may send one statement per queue. */
const ROUND_MS = 300;
/** The timer jitter to tolerate on a busy machine: a share of the period, plus a fixed time. */
const SLACK = { share: 0.03, ms: 100 };

export interface Beat {
  readonly process: unknown;
  readonly at: number;
  readonly result: string;
  /** Whether the statement matched no rows or keys. */
  readonly isFruitless: boolean;
  /** Whether the handler of a running request may have sent the statement. */
  readonly mayBeAsked: boolean;
}

interface Round {
  readonly at: number;
  readonly result: string;
  /** The time since the previous timer tick. */
  readonly periodMs: number;
  readonly isSteady: boolean;
}

export class Heartbeats {
  /** The latest timer tick for each process and statement. */
  readonly #last = new Map<string, Round>();
  readonly #ofRequests = new Set<string>();
  #causedAt = -Infinity;

  /** Records that a request, a job, or a restore happened, so that the next writes are not attributed to a timer. */
  noteCause(at = performance.now()): void {
    this.#causedAt = at;
  }

  /** Marks statements as the work of requests. Repeated trials send them at a steady pace, which would look like a timer. */
  noteWork(names: readonly string[]): void {
    for (const name of names) this.#ofRequests.add(name);
  }

  /** The statements that are known to be the work of requests. */
  get work(): readonly string[] {
    return [...this.#ofRequests];
  }

  isDue(name: string, process: unknown, at = performance.now()): boolean {
    const last = this.#last.get(`${process} ${name}`);
    if (!last?.isSteady || this.#ofRequests.has(name)) return false;
    return at - last.at < ROUND_MS || isOnBeat(last, at);
  }

  /** Records a statement, and returns whether a timer sent it. A write must first occur three times on an idle service. */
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
