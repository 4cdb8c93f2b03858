/** Limits how long statements are refused, because a service may retry a statement forever while its client waits. */
import { REFUSED_RETRIES_MAX, REFUSING_MS } from "../../model/run/tolerances.ts";

/**
 * Counts the statements refused for one idempotency key. A new count starts whenever a request with that key begins or
 * ends.
 */
export class RefusalLimit {
  #left: number;
  #endsAtMs: number | null = null;

  /** `requests` is the number of requests in flight with this key that must fail. */
  constructor(requests: number) {
    this.#left = requests + REFUSED_RETRIES_MAX;
  }

  /** Counts a refusal. Returns false if the limit is reached and the statement must pass. */
  take(nowMs: number): boolean {
    this.#endsAtMs ??= nowMs + REFUSING_MS;
    this.#left -= 1;
    return this.#left >= 0 && nowMs <= this.#endsAtMs;
  }
}
