/**
 * Decides how long a paused request waits for its competitor's job if the service never becomes idle. The job counts as
 * stopped once each worker has polled, and the job has been silent for longer than in a clean play.
 */

import { HOLD_MS } from "./rival-waits.ts";

export class RivalJob {
  #endsAt: number;
  #steps = 0;

  /** `periodMs`: the time between two polls of a worker. */
  constructor(now: number, periodMs: number) {
    this.#endsAt = now + Math.max(HOLD_MS.most, periodMs + HOLD_MS.least);
  }

  /** Whether the job has stopped. `steps` counts distinct statements, so a loop that retries a lock is not progress. */
  hasStopped(now: number, steps: number, silenceMs: number): boolean {
    if (steps > this.#steps) this.#endsAt = Math.max(this.#endsAt, now + Math.max(HOLD_MS.most, silenceMs));
    this.#steps = steps;
    return now > this.#endsAt;
  }
}
