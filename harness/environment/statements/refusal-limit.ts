/** Limits how long statements are refused, because a service may retry a statement forever while its client waits. */
import { REFUSED_RETRIES_MAX, REFUSING_MS } from "../../model/run/tolerances.ts";

/** The refusals of one key since one of its requests last began or ended. */
export class RefusalLimit {
  #left: number;
  #endsAtMs: number | null = null;

  /** `requests`: how many requests with the key are open and must fail. */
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
