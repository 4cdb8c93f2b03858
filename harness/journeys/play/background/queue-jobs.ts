/** Waits for the jobs in the queues of a known kind. Their workers can be silent for long, as while they start or fork. */

import { until } from "../../../environment/until.ts";
import { JOB_STATES, type JobState, type StoreState } from "../../../model/run/store-state.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

/** Limit for a job without a fault. Its worker has no ready path, and may still be starting. */
const CLEAN_JOB_MS = 20_000;
const STALLED_MS = 2_500;
/** Longer than the restart of a worker and the waits of a second play. */
const NEAR_MS = 60_000;
const LOOK_EVERY_MS = 25;

/** Undefined: no store has a queue of a known kind. */
export function jobsIn({ states }: Checkpoint): JobState | undefined {
  return JOB_STATES.find((one) => states.some(({ jobs }) => jobs === one));
}

export function hasNearJob({ states }: Checkpoint): boolean {
  const isNear = ({ jobs, nextJobAtMs = 0 }: StoreState): boolean =>
    jobs === "due" || (jobs === "delayed" && nextJobAtMs < Date.now() + NEAR_MS);
  return states.some(isNear);
}

export class QueueJobs {
  readonly #checkpoint: () => Promise<Checkpoint>;
  #isKnown = false;
  /** A job without a fault stayed due, as when no worker runs. */
  #isEndless = false;

  constructor(checkpoint: () => Promise<Checkpoint>) {
    this.#checkpoint = checkpoint;
  }

  /** Call it with each checkpoint. A service without a queue then costs no reading. */
  note(checkpoint: Checkpoint): void {
    this.#isKnown ||= jobsIn(checkpoint) !== undefined;
  }

  get isKnown(): boolean {
    return this.#isKnown;
  }

  async areOpen(): Promise<boolean> {
    return (await this.#state()) !== "none";
  }

  /** A job is due now or in a moment. One that waits for hours, as a nightly job does, is not. */
  async areNear(): Promise<boolean> {
    return this.#isKnown && hasNearJob(await this.#checkpoint());
  }

  /** Resolves to false if a job is still due. After a fault it may be stalled, so the wait is short. */
  async untilDone(isAfterFault = false): Promise<boolean> {
    const limitMs = this.#isEndless ? 0 : isAfterFault ? STALLED_MS : CLEAN_JOB_MS;
    const isDone = await until(async () => (await this.#state()) !== "due", limitMs, LOOK_EVERY_MS);
    this.#isEndless ||= !isDone && !isAfterFault;
    return isDone;
  }

  /** For a worker that has just started, and takes up stalled and delayed jobs. */
  async untilNone(): Promise<void> {
    await until(async () => !(await this.areNear()), STALLED_MS, LOOK_EVERY_MS);
  }

  async #state(): Promise<JobState> {
    return (this.#isKnown && jobsIn(await this.#checkpoint())) || "none";
  }
}
