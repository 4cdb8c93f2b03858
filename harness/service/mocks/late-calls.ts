/**
 * Waits for outgoing calls that the service makes after it has responded. The waits scale with the measured delay of
 * those calls, and continue while a backlog drains.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { siteOf } from "../../model/run/outbound.ts";
import type { CallLog } from "./call-log.ts";
import type { CallPlans } from "./call-plans.ts";

const QUIET = { leastMs: 1_000, factor: 1.5, marginMs: 300 };
/** The factor is large, because a few samples may have seen only two fifths of a poller's interval. */
const PATIENCE = { leastMs: 5_000, factor: 4 };
/** Limit for a backlog to drain, not counting the quiet time after it. */
const BACKLOG_MS = 30_000;
/** Job libraries that retry quickly do so within 3 s. The run's final read catches a later retry. */
const RETRY_MS = 3_500;
/** A call within this time after a failed call belongs to the same attempt of the job, and is not a retry. */
const SAME_TRY_MS = 200;
const LOOK_EVERY_MS = 20;

interface Wait {
  /** The wait ends when no call has come for this long. */
  readonly idleMs: () => number;
  /** Returns the earliest time from which idle time is counted. Default: the end of the last request. */
  readonly since?: () => number;
  readonly isDone?: () => boolean;
  readonly backlogMs?: number;
  /** Extends the time limit by as much as `since` lies in the future. */
  readonly longerMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export class LateCalls {
  /** While true, any call that names no operation may be attributed to the only running operation. */
  isLearning = false;
  readonly #log: CallLog;
  readonly #plans: CallPlans;
  readonly #signal: AbortSignal | undefined;

  constructor(log: CallLog, plans: CallPlans, signal?: AbortSignal) {
    this.#log = log;
    this.#plans = plans;
    this.#signal = signal;
    log.isBackground = (site) => plans.late?.background.has(site) ?? false;
    log.takesAlone = (call) =>
      !log.isBackground(siteOf(call)) && (this.isLearning || (plans.late?.unnamed.has(siteOf(call)) ?? false));
  }

  /** After this long without a call, all due background work is assumed to be finished. */
  get quietMs(): number {
    return Math.max(QUIET.leastMs, QUIET.factor * this.#delayMs + QUIET.marginMs);
  }

  /** A call counts as missing after this long without any call. */
  get patienceMs(): number {
    return Math.max(PATIENCE.leastMs, PATIENCE.factor * this.#delayMs);
  }

  get #delayMs(): number {
    return this.#plans.late?.delayMs ?? 0;
  }

  /**
   * Waits until the calls of all operations have ended. Calls that name no operation are then attributed to the next
   * operation, until another is sent. Returns false if calls kept coming. Returns at once if no call ever follows a
   * response.
   */
  async settle(signal?: AbortSignal): Promise<boolean> {
    const isSettled = this.#plans.late === null || (await this.wait({ idleMs: () => this.quietMs, signal }));
    if (isSettled) this.#log.owners.expectAlone();
    return isSettled;
  }

  /**
   * Waits until `isDone` reports that the operation has hit the injected fault, or until no more calls are expected.
   */
  async untilReached(reference: string, isDone: () => boolean): Promise<void> {
    const from = performance.now();
    const since = (): number => Math.min(from, this.#log.owners.byReference.get(reference)?.at(-1)?.landedAt ?? from);
    await this.wait({ isDone, since, idleMs: () => this.patienceMs });
  }

  /** Returns false if calls kept coming, or if the run was interrupted. */
  async wait({ idleMs, since, isDone, backlogMs = BACKLOG_MS, longerMs = 0, signal }: Wait): Promise<boolean> {
    const from = performance.now();
    for (;;) {
      const now = performance.now();
      const idle = Math.min(this.#log.quietMs, now - (since?.() ?? this.#log.owners.landedAt));
      if (isDone?.() || idle >= idleMs()) return true;
      if (now - from > backlogMs + longerMs + idleMs() || signal?.aborted || this.#signal?.aborted) return false;
      await sleep(LOOK_EVERY_MS);
    }
  }

  /**
   * Waits until the operation has retried a failed call and stopped calling. `cutAt` returns the time of the failure.
   */
  async untilRetried(reference: string, cutAt: () => number): Promise<void> {
    const own = () => this.#log.calls.findLast(({ guess }) => guess?.owner.reference === reference);
    const isDone = (): boolean => {
      const last = own();
      const hasRetried = last !== undefined && last.cut === undefined && last.at > cutAt() + SAME_TRY_MS;
      return hasRetried && performance.now() - last.at > QUIET.leastMs;
    };
    await this.wait({ isDone, since: cutAt, idleMs: () => RETRY_MS + this.#delayMs });
  }
}
