/** A startup timeout that is extended while the process still makes progress. */
import { type Checks, ProgressSigns, type Watched } from "./progress-signs.ts";

/** The wait continues after each sign of progress for half of the configured timeout, but at most this long. */
const SILENCE_MS_MAX = 60_000;
/** The hard limit for a process that always seems to make progress. The smaller of the two values applies. */
const OVERTIME = { times: 30, maxMs: 20 * 60_000 };
/** Progress is not checked during this first period. */
const UNWATCHED_MS = 10_000;
const LOOKS = { perSilence: 4, everyMsMax: 2_000 };
const UNCHECKED: Checks = { isServing: false, respondingMs: 0 };

export class Patience {
  readonly #began = performance.now();
  readonly #givenMs: number;
  readonly #silenceMs: number;
  readonly #limitMs: number;
  readonly #signs: ProgressSigns;
  readonly #onProgress: (text: string) => void;
  /** The times of the last check and the last progress, since the wait began. */
  #lookedMs: number | null = null;
  #progressMs: number | null = null;
  #respondingMs = 0;

  /** `onProgress` gets a text such as `after 75 s, it logged: …`. */
  constructor(watched: Watched, givenMs: number, onProgress: (text: string) => void = () => undefined) {
    this.#givenMs = givenMs;
    this.#silenceMs = Math.min(givenMs / 2, SILENCE_MS_MAX);
    this.#limitMs = givenMs + Math.min(OVERTIME.times * givenMs, OVERTIME.maxMs);
    this.#signs = new ProgressSigns(watched, this.#silenceMs);
    this.#onProgress = onProgress;
  }

  get betweenLooksMs(): number {
    return Math.min(this.#silenceMs / LOOKS.perSilence, LOOKS.everyMsMax);
  }

  /** Checks for progress, and returns true once the wait has timed out. Call this repeatedly. */
  async isOver({ isServing, respondingMs }: Checks = UNCHECKED): Promise<boolean> {
    const nowMs = this.#waitedMs;
    if (nowMs < Math.min(this.#silenceMs, UNWATCHED_MS)) return false;
    this.#respondingMs += respondingMs;
    const isDue = this.#lookedMs === null || nowMs - this.#lookedMs >= this.betweenLooksMs;
    if (isDue || nowMs > this.#endMs) await this.#look(isServing);
    return nowMs > this.#endMs;
  }

  /** Describes the timeout for an error message, such as `within 500 ms (start.readyMs)`. */
  inWords(key: string): string {
    const given = `within ${this.#givenMs} ms (${key})`;
    if ((this.#progressMs ?? 0) <= this.#givenMs) return given;
    const more = `${given}, nor in ${secondsOf(this.#waitedMs - this.#givenMs)} s more`;
    return this.#endMs === this.#limitMs
      ? `${more}, although it still made progress`
      : `${more}, and its progress has stopped`;
  }

  get #waitedMs(): number {
    return performance.now() - this.#began;
  }

  get #endMs(): number {
    return Math.min(this.#limitMs, Math.max(this.#givenMs, (this.#progressMs ?? 0) + this.#silenceMs));
  }

  async #look(isServing: boolean): Promise<void> {
    const isFirst = this.#lookedMs === null;
    const sign = await this.#signs.look({ isServing, respondingMs: this.#respondingMs });
    this.#lookedMs = this.#waitedMs;
    this.#respondingMs = 0;
    // Ignore the first check, because its signs of progress may be old.
    if (sign === null || isFirst) return;
    this.#progressMs = this.#lookedMs;
    this.#onProgress(`after ${secondsOf(this.#lookedMs)} s, ${sign}`);
  }
}

function secondsOf(ms: number): number {
  return Math.ceil(ms / 1_000);
}
