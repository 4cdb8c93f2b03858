/**
 * Finds requests that were blocked by another request which a fault had paused. If one request on a replica waits, any
 * other there may wait too: for the same row, or for a connection or worker that is occupied.
 */
import { isFreeze } from "../../../../model/run/fault-nature.ts";
import type { FaultWindow, History, Recorded } from "../../../../model/run/history.ts";
import { isSuccess } from "../../../../model/run/responses.ts";
import { AFTERMATH_MS, SLOW_MS } from "../../../../model/run/tolerances.ts";
import { oncePerHistory } from "../once.ts";
import { lastTouching, type Span } from "../spans.ts";
import { isErrorOrTimeout } from "./errors.ts";

interface Queue extends Span {
  /** The blocked replica, or null if it could be any replica. */
  readonly replica: number | null;
  /** True if the store reported the lock wait. False if the wait is inferred from slow failures. */
  readonly isReported: boolean;
}

/** The time in which the attempt's replica was blocked, or null. */
export function blockedDuring(history: History, recorded: Recorded): Span | null {
  const queue = queuesOf(history).findLast(
    (one) =>
      (one.replica ?? recorded.attempt.replica) === recorded.attempt.replica &&
      lastTouching([one], recorded) !== null &&
      (one.isReported ? !isSuccess(history, recorded) : hasFailedSlowly(history, recorded)),
  );
  return queue ?? null;
}

const queuesOf = oncePerHistory((history): readonly Queue[] => {
  const reported = [...history.otherFaults, ...history.faults].flatMap(({ blocks = [], from }) =>
    blocks.flatMap(({ waiters, until }) => waiters.map((replica) => ({ replica, from, until, isReported: true }))),
  );
  // Infers further waits from slow failures, because no store reports locks in Redis, in files, or in the process.
  const shown = history.faults.filter(isFreeze).flatMap((freeze) =>
    retriesDuring(history, freeze)
      .filter((one) => hasFailedSlowly(history, one))
      .map(({ attempt, invokedAt: from }) => ({
        replica: attempt.replica,
        from,
        until: freeze.until,
        isReported: false,
      })),
  );
  return [...reported, ...shown].map((queue) => ({ ...queue, until: queue.until + AFTERMATH_MS * 1000 }));
});

/** Lists the retries of paused operations that were sent to a running replica during the pause. */
export function retriesDuring({ operations }: History, freeze: FaultWindow): readonly Recorded[] {
  const isPaused = ({ attempt }: Recorded): boolean =>
    freeze.fault === "pause-replica" && attempt.replica === freeze.replica;
  const wasCaught = (one: Recorded): boolean =>
    isPaused(one) && one.invokedAt <= freeze.firedAt && one.completedAt >= freeze.from;
  return operations
    .filter(({ operation, attempts }) => operation === freeze.operation || attempts.some(wasCaught))
    .flatMap(({ attempts }) => attempts.slice(1))
    .filter((one) => !isPaused(one) && one.invokedAt >= freeze.from && one.invokedAt <= freeze.until);
}

function hasFailedSlowly(history: History, recorded: Recorded): boolean {
  return isErrorOrTimeout(history, recorded) && recorded.completedAt - recorded.invokedAt >= SLOW_MS * 1000;
}
