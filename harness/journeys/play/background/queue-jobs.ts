/**
 * Waits for jobs by reading the state of known queue libraries.
 * Inactivity is not enough, because a worker may be starting or forking.
 */

import { JOB_STATES, type JobState, type StoreState } from "../../../model/run/store-state.ts";
import { until } from "../../../service/until.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

/** The timeout for a job without a fault. Its worker has no readiness check, and may still be starting. */
const CLEAN_JOB_MS = 20_000;
const STALLED_MS = 2_500;
/** A delayed job that is due within this time may run during a trial, given worker restarts and waits. */
const NEAR_MS = 60_000;
const LOOK_EVERY_MS = 25;

/** The most urgent state among all queued jobs. Undefined if no store has a known kind of queue. */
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
  /** Set once a job has timed out without a fault, as when no worker runs. Later waits are then skipped. */
  #isEndless = false;

  constructor(checkpoint: () => Promise<Checkpoint>) {
    this.#checkpoint = checkpoint;
  }

  /** Detects a job queue in a checkpoint. Until one is detected, waiting for jobs does not read the stores. */
  note(checkpoint: Checkpoint): void {
    this.#isKnown ||= jobsIn(checkpoint) !== undefined;
  }

  get isKnown(): boolean {
    return this.#isKnown;
  }

  async areOpen(): Promise<boolean> {
    return (await this.#state()) !== "none";
  }

  /** Whether a job is due now or soon. A job that is hours away, such as a nightly one, does not count. */
  async areNear(): Promise<boolean> {
    return this.#isKnown && hasNearJob(await this.#checkpoint());
  }

  /**
   * Waits until no job is due, and returns false on timeout.
   * After a fault the timeout is short, because the job may be stalled.
   */
  async untilDone(isAfterFault = false): Promise<boolean> {
    const limitMs = this.#isEndless ? 0 : isAfterFault ? STALLED_MS : CLEAN_JOB_MS;
    const isDone = await until(async () => (await this.#state()) !== "due", limitMs, LOOK_EVERY_MS);
    this.#isEndless ||= !isDone && !isAfterFault;
    return isDone;
  }

  /** Waits while a restarted worker picks up stalled and delayed jobs. */
  async untilNone(): Promise<void> {
    await until(async () => !(await this.areNear()), STALLED_MS, LOOK_EVERY_MS);
  }

  async #state(): Promise<JobState> {
    return (this.#isKnown && jobsIn(await this.#checkpoint())) || "none";
  }
}
