/**
 * Detects a paused request that keeps its locks for too long. That violates a documented lease. Without a lease, the
 * report gives advice.
 */

import { weighed } from "../../../model/judging/harm.ts";
import { isFreeze } from "../../../model/run/fault-nature.ts";
import type { FaultWindow, History, Recorded } from "../../../model/run/history.ts";
import { type Violation, violation } from "../../../model/run/invariant.ts";
import { name } from "../../../model/run/responses.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import { hasBaselines } from "../../../model/run/run-kind.ts";
import { RESOLVE_MARGIN_MS } from "../../../model/run/tolerances.ts";
import type { Micros } from "../../../model/target/operation.ts";
import { retriesDuring } from "../evidence/excuses/blocked.ts";
import { isTimeout } from "../evidence/excuses/errors.ts";
import { mayBeSlowness } from "../evidence/excuses/slow-machine.ts";

interface LongLock {
  readonly freeze: FaultWindow;
  readonly waiter: Recorded;
  readonly ms: number;
  /** The database session that held the lock. Null if no store reported the lock. */
  readonly holder: string | null;
}

export function outlastedLeases(history: History): Violation[] {
  const { leaseMs } = history.contract;
  if (leaseMs === "undocumented") return [];
  return longLocks(history, leaseMs).map(({ freeze, waiter, ms, holder }) => {
    const [first = waiter] = history.operations.find(({ attempts }) => attempts.includes(waiter))?.attempts ?? [];
    const lock = holder === null ? "it kept its key" : `a lock of ${holder} blocked other sessions`;
    return violation([first, waiter], {
      ...weighed(holder === null ? "key-outlasts-lease" : "lock-outlasts-lease"),
      durationMs: Math.round(ms),
      message: `${name(waiter)} waited for a request that Idemproof froze on replica ${freeze.replica}: ${lock} for at least ${(ms / 1000).toFixed(1)} s, which outlasts the lease of ${leaseMs} ms`,
      expected: `a frozen request loses its locks after the lease of ${leaseMs} ms (contract.leaseMs)`,
      actual: `still locked after ${Math.round(ms)} ms`,
    });
  });
}

/**
 * Advises on locks that a paused request held for too long. The text omits the scenario, so that the report shows it
 * only once.
 */
export function lockAdvice(history: History): readonly string[] {
  if (history.contract.leaseMs !== "undocumented") return [];
  // Ignores locks that block only retries of the same key, which are meant to wait.
  const lock = longLocks(history, 0).find((one) => one.holder === null || hasBlockedOthers(history, one.freeze));
  if (lock === undefined) return [];
  const advice =
    lock.holder === null
      ? "its retries timed out. Let a claim expire"
      : `other requests waited for its database locks. Let the database end idle transactions${settingFor(lock.holder)}`;
  const { key, endpoint } = lock.waiter.attempt;
  const hasKey = key !== null && !hasBaselines(history.run) && !history.run.endpoints[endpoint]?.keylessContract;
  const check = hasKey ? ", and set `contract.leaseMs` so that a run checks that limit" : "";
  return [`when Idemproof paused a request in the middle of its work, ${advice}${check}`];
}

/** Whether unrelated operations were blocked: at some moment, more operations waited than sessions held locks. */
function hasBlockedOthers({ attempts }: History, { replica, blocks = [] }: FaultWindow): boolean {
  return blocks.some(({ from, until }) => {
    const at = (from + until) / 2;
    const holders = blocks.filter((one) => one.from <= at && at <= one.until);
    const open = attempts.filter(
      (one) => one.attempt.replica !== replica && one.invokedAt <= at && at <= one.completedAt,
    );
    return (
      new Set(open.map(({ attempt }) => attempt.operation)).size > new Set(holders.map(({ holder }) => holder)).size
    );
  });
}

/** The timeout setting to suggest. `holder` contains the name of the database. */
function settingFor(holder: string): string {
  if (holder.includes("postgres")) return " (`idle_in_transaction_session_timeout`)";
  return /mysql|mariadb/.test(holder) ? " (`wait_timeout`)" : "";
}

function longLocks(history: History, leaseMs: number): readonly LongLock[] {
  return history.faults.filter(isFreeze).flatMap((freeze) => {
    const locks = freeze.blocks === undefined ? shownLocks(history, freeze) : reportedLocks(history, freeze);
    return locks.find(({ ms }) => ms > leaseMs + RESOLVE_MARGIN_MS) ?? [];
  });
}

/**
 * The locks that a store reported. Each holder is measured separately, because paused transactions that queue for one
 * row hold it in turn.
 */
function reportedLocks(history: History, freeze: FaultWindow): readonly LongLock[] {
  const retries = retriesDuring(history, freeze);
  return (freeze.blocks ?? []).flatMap(({ holder, from, until }) => {
    const begun = retries.filter(({ invokedAt }) => invokedAt <= until);
    // Finds a blocked request: a retry without a final response by `until`, or else any request that was in flight for
    // the whole lock.
    const served = servedBefore(history, begun, until);
    const waiter =
      begun.findLast(({ attempt }) => !served.has(attempt.operation)) ??
      history.attempts.find(
        (one) => one.attempt.replica !== freeze.replica && one.invokedAt <= from && one.completedAt >= until,
      );
    return waiter === undefined ? [] : [{ freeze, waiter, holder, ms: (until - from) / 1000 }];
  });
}

/**
 * Infers locks from retries that timed out, if their operation got no final response during the pause. Applies only to
 * a paused process, because a process with one hanging request can still renew its lease.
 */
function shownLocks(history: History, freeze: FaultWindow): readonly LongLock[] {
  const retries = freeze.fault === "pause-replica" ? retriesDuring(history, freeze) : [];
  const served = servedBefore(history, retries, freeze.until);
  return retries
    .filter((one) => isTimeout(one) && !served.has(one.attempt.operation) && !mayBeSlowness(history, one))
    .map((waiter) => ({
      freeze,
      waiter,
      holder: null,
      ms: (Math.min(waiter.completedAt, freeze.until) - freeze.firedAt) / 1000,
    }));
}

/** The operations whose retries got a final response before `at`. */
function servedBefore({ contract }: History, retries: readonly Recorded[], at: Micros): ReadonlySet<string> {
  const served = retries.filter(({ completedAt, outcome }) => completedAt < at && isFinal(contract, outcome));
  return new Set(served.map(({ attempt }) => attempt.operation));
}
