/**
 * Decides how long a pause waits for the job of a competitor, while the service does not come to rest.
 * That job is not merely slow once each worker has had a poll, and it has been silent for longer than in a clean play.
 */

import { HOLD_MS } from "./rival-waits.ts";

export class RivalJob {
  #endsAt: number;
  #steps = 0;

  /** `periodMs`: the time between two polls of a worker. */
  constructor(now: number, periodMs: number) {
    this.#endsAt = now + Math.max(HOLD_MS.most, periodMs + HOLD_MS.least);
  }

  /** `steps` counts distinct statements, so that a loop which asks for a lock is no progress. */
  hasStopped(now: number, steps: number, silenceMs: number): boolean {
    if (steps > this.#steps) this.#endsAt = Math.max(this.#endsAt, now + Math.max(HOLD_MS.most, silenceMs));
    this.#steps = steps;
    return now > this.#endsAt;
  }
}
