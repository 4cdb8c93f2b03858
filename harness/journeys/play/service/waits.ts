/** Waits for the running service: until its processes are up, until it is idle, and until its queues are empty. */

import { withTimeLimit } from "../../../http/burst/time-limit.ts";
import type { LockWaits } from "../../../service/databases/lock-waits.ts";
import type { RunContext } from "../../../service/run-context.ts";
import { until } from "../../../service/until.ts";
import type { Polls } from "../background/polls.ts";
import type { QueueJobs } from "../background/queue-jobs.ts";
import type { Gate } from "../gate/gate.ts";
import type { ServiceClock } from "./service-clock.ts";

/** The shortest idle time to wait for, because a handler may write just after its response. */
export const QUIET_MS = 10;
/** The timeout for a service that never becomes idle. */
const SETTLE_MS = 5_000;
/** A wait notices an interrupt within this time. */
const SLEEP_MS_MAX = 100;

/** The running service, with the components that show whether it is busy. */
export interface Watched {
  readonly service: RunContext;
  readonly gate: Gate;
  readonly polls: Polls;
  readonly jobs: QueueJobs;
  readonly locks: LockWaits;
  readonly clock: ServiceClock;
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
    const isOver = () => this.isSettled(quietMs, pollMsMax);
    await this.#until(isOver, SETTLE_MS + 3 * (quietMs + pollMsMax), () => quietMs - gate.silentMs);
  }

  /** Lets `ms` pass, or less if the service shows that it would do nothing more in that time. */
  async pass(ms: number): Promise<void> {
    const end = performance.now() + ms;
    const leftMs = () => end - performance.now();
    await this.#until(() => this.isSettled(end - this.#target.gate.activeAt), ms, leftMs);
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
    const { service, gate, polls, clock } = this.#target;
    service.signal.throwIfAborted();
    // A stored timestamp may make a job due during the wait. The processes cannot predict that, so wait in full.
    if (quietMs > Math.max(QUIET_MS, gate.silentMs) && this.hasTimedRow) return false;
    if (!gate.isQuiet(quietMs)) {
      clock.proveSilence(gate.neededMs(quietMs));
      return false;
    }
    if (pollMsMax === 0) return true;
    gate.longPolls.startJobs();
    const isDue = polls.isAnyDue(pollMsMax, gate.longPolls.mayHaveJobs);
    if (isDue) clock.firePolls(pollMsMax);
    return !isDue;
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

  /** Whether the play has written a table that a poll compares with the time. */
  get hasTimedRow(): boolean {
    const { gate, polls } = this.#target;
    const written = gate.observed.flatMap(({ at, commits = [], unnamed = [] }) =>
      at.kind === "read" ? commits : [...commits, ...unnamed],
    );
    return polls.mayFindLater(written);
  }

  #until(isOver: () => boolean, withinMs: number, leftMs: () => number): Promise<boolean> {
    const { clock } = this.#target;
    const look = async (): Promise<boolean> => {
      if (isOver()) return true;
      // Limit this wait, because a paused process does not answer.
      if (clock.asking) await withTimeLimit(clock.asking, Math.min(Math.max(leftMs(), 1), SLEEP_MS_MAX));
      return isOver();
    };
    return until(look, withinMs, () => Math.ceil(Math.max(0, Math.min(leftMs(), clock.untilNextMs, SLEEP_MS_MAX))));
  }
}
