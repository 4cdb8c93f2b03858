/** Waits for the running service: until its processes are up, until it is idle, and until its queues are empty. */

import type { LockWaits } from "../../../service/databases/lock-waits.ts";
import type { RunContext } from "../../../service/run-context.ts";
import { until } from "../../../service/until.ts";
import type { Polls } from "../background/polls.ts";
import type { QueueJobs } from "../background/queue-jobs.ts";
import type { Gate } from "../gate/gate.ts";

/** The shortest idle time to wait for, because a handler may write just after its response. */
export const QUIET_MS = 10;
/** The timeout for a service that never becomes idle. */
const SETTLE_MS = 5_000;
/** A wait notices an interrupt within this time. */
const SLEEP_MS_MAX = 100;

/** The running service, with the parts that show whether it works. */
export interface Watched {
  readonly service: RunContext;
  readonly gate: Gate;
  readonly polls: Polls;
  readonly jobs: QueueJobs;
  readonly locks: LockWaits;
}

export class Waits {
  readonly #target: Watched;

  constructor(target: Watched) {
    this.#target = target;
  }

  /** Waits until the service is idle for `quietMs`, and each poll with an interval up to `pollMsMax` has run. */
  async settle(quietMs: number, pollMsMax = 0): Promise<void> {
    const { gate } = this.#target;
    await this.untilUp();
    const untilQuietMs = (): number => Math.min(Math.max(0, Math.ceil(quietMs - gate.silentMs)), SLEEP_MS_MAX);
    await until(() => this.isSettled(quietMs, pollMsMax), SETTLE_MS + 3 * (quietMs + pollMsMax), untilQuietMs);
  }

  /**
   * Waits for the handlers, which may enqueue a job after responding, and then for the queues.
   * Returns false if a job is still pending.
   */
  async drain(quietMs: number, isAfterFault = false): Promise<boolean> {
    if (this.#target.jobs.isKnown) await this.settle(quietMs);
    const isDone = await this.#target.jobs.untilDone(isAfterFault);
    await this.settle(quietMs);
    return isDone;
  }

  isSettled(quietMs: number, pollMsMax = 0): boolean {
    const { service, gate, polls } = this.#target;
    service.signal.throwIfAborted();
    if (!gate.isQuiet(quietMs)) return false;
    if (pollMsMax === 0) return true;
    gate.longPolls.startJobs();
    return !polls.isAnyDue(pollMsMax, gate.longPolls.mayHaveJobs);
  }

  async untilUp(): Promise<void> {
    await this.#target.service.running.supervision?.settled();
  }

  /** Whether any running statement is waiting for a database lock. */
  async isBlocked(): Promise<boolean> {
    for (const { pid, database } of this.#target.gate.open.sessionsAtWork)
      if (pid !== null && (await this.#target.locks.blockersOf(pid, database)).length > 0) return true;
    return false;
  }
}
