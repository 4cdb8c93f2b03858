/**
 * In a race, one request is paused while the background job of a competing request runs. If the service never becomes
 * idle, this file decides when the pause ends. The job counts as stopped when each worker has had time to poll, and the
 * job has sent no new statement for longer than in a baseline run.
 */

import { HOLD_MS } from "./rival-waits.ts";

export class RivalJob {
  #endsAt: number;
  #steps = 0;

  /** `periodMs`: the time between two polls of a worker. */
  constructor(now: number, periodMs: number) {
    this.#endsAt = now + Math.max(HOLD_MS.most, periodMs + HOLD_MS.least);
  }

  /**
   * Whether the job has stopped making progress. `steps` is the number of distinct statements so far, so a loop that
   * keeps retrying a lock does not count as progress.
   */
  hasStopped(now: number, steps: number, silenceMs: number): boolean {
    if (steps > this.#steps) this.#endsAt = Math.max(this.#endsAt, now + Math.max(HOLD_MS.most, silenceMs));
    this.#steps = steps;
    return now > this.#endsAt;
  }
}
