/**
 * Classifies the situation in which a violation occurred, such as `after-crash`, to match it against the service's
 * documented limits. A limit that allows a second execution after a crash does not allow one for ordinary duplicates.
 */

import type { FaultWindow, History, Recorded } from "../run/history.ts";
import type { Violation } from "../run/invariant.ts";
import { isServerError } from "../run/responses.ts";
import type { Situation } from "../target/harm.ts";

const SITUATION_OF_FAULT: Readonly<Record<string, Situation>> = {
  "kill-replica": "after-crash",
  "pause-replica": "after-crash",
  "kill-command": "after-crash",
  "kill-worker": "after-crash",
  "pause-worker": "after-crash",
  "stop-replica": "after-restart",
  redeploy: "after-restart",
  "database-crash": "after-restart",
  "store-evicts": "after-eviction",
  "store-restarts": "after-restart",
  "store-fails-over": "after-failover",
};

/** Also considers the store faults of later scenarios, because a client may keep retrying after its scenario ends. */
export function situationsOf(history: History, { key, attempts: ids }: Violation): readonly (Situation | null)[] {
  const witnesses = history.attempts.filter(({ attempt }) => ids.includes(attempt.id));
  const attempts = key === null ? witnesses : history.attempts.filter(({ attempt }) => attempt.key === key);
  const later = history.otherFaults.filter((window) => liesBetween(window, attempts));
  return [ownSituation(history, attempts), ...later.flatMap(({ fault }) => SITUATION_OF_FAULT[fault] ?? [])];
}

/** Returns null for sequential retries without any failure. No documented limit can excuse a violation there. */
function ownSituation(history: History, attempts: readonly Recorded[]): Situation | null {
  const fired = history.faults.filter(
    (window) => attempts.some((one) => wasFired(window, one)) || liesBetween(window, attempts),
  );
  const [fault] = fired;
  if (fault !== undefined) return SITUATION_OF_FAULT[fault.fault] ?? "after-failure";
  if (attempts.some((one) => one.attempt.condition === "fails" || isServerError(one))) return "after-failure";
  return attempts.some((one) => attempts.some((other) => overlap(one, other))) ? "concurrent" : null;
}

function wasFired({ from, until, replica, operation }: FaultWindow, { attempt, invokedAt, completedAt }: Recorded) {
  const isThere =
    operation === null ? replica === null || replica === attempt.replica : operation === attempt.operation;
  return isThere && from <= completedAt && until >= invokedAt;
}

/** Whether a store fault occurred between two attempts. It affects the later attempt, regardless of the delay. */
function liesBetween({ from, until, replica, operation }: FaultWindow, attempts: readonly Recorded[]): boolean {
  const isOfStore = replica === null && operation === null;
  return (
    isOfStore &&
    attempts.some(({ completedAt }) => completedAt <= from) &&
    attempts.some(({ invokedAt }) => invokedAt >= until)
  );
}

function overlap(one: Recorded, other: Recorded): boolean {
  return one !== other && one.invokedAt < other.completedAt && other.invokedAt < one.completedAt;
}
