/** Notices a program that hangs, never ends, or floods the server. */
import type { RoundEnd } from "../../model/client/client-history.ts";

export interface RoundLimits {
  /** How long the program may stay silent, without a request and without exiting. */
  readonly silenceMs: number;
  readonly totalMs: number;
  readonly requests: number;
}

/** A client counts as hung only after this multiple of its longest wait so far, to allow for exponential backoff. */
const NEXT_WAIT_FACTOR = 4;

export class Watch {
  readonly #limits: RoundLimits;
  readonly #startedAt = performance.now();
  #lastAt = this.#startedAt;
  #longestWaitMs = 0;
  #requests = 0;
  #pending = 0;

  constructor(limits: RoundLimits) {
    this.#limits = limits;
  }

  /** Counts a request. Returns false if it exceeds the limit. */
  admit(): boolean {
    if (this.#requests > 0) this.#longestWaitMs = Math.max(this.#longestWaitMs, performance.now() - this.#lastAt);
    this.#requests += 1;
    this.#pending += 1;
    return this.#requests <= this.#limits.requests;
  }

  responded(): void {
    this.#pending -= 1;
    this.#lastAt = performance.now();
  }

  exceeded(): Pick<RoundEnd, "how" | "words"> | null {
    const { silenceMs, totalMs, requests } = this.#limits;
    const now = performance.now();
    if (this.#requests > requests) {
      return { how: "flooded", words: `sent more than ${requests} requests in one start, and was stopped` };
    }
    const allowedMs = Math.max(silenceMs, NEXT_WAIT_FACTOR * this.#longestWaitMs);
    if (this.#pending === 0 && now - this.#lastAt > allowedMs) {
      return { how: "hung", words: `hung: for ${seconds(allowedMs)} it sent no request and did not end` };
    }
    return now - this.#startedAt > totalMs ? { how: "endless", words: `did not end within ${seconds(totalMs)}` } : null;
  }
}

function seconds(ms: number): string {
  return `${Math.round(ms / 1000)} s (--timeout)`;
}
