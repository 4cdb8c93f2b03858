/** "A duplicate is in flight" is true when it is said: some other attempt may have been executing just then. */

import { counted } from "../../core/counted.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../model/run/invariant.ts";
import { hasOutlivedLease } from "../../model/run/retry-policy.ts";
import { LEASE_MARGIN_MS } from "../../model/run/tolerances.ts";
import { type Contract, patternsText } from "../../model/target/contract.ts";
import { isRefusedAsInvalid, type KeyUse, keyUses, withoutConflicts } from "../evidence/conflict.ts";
import { explanationOf } from "../evidence/explanation.ts";
import { faultReach, killedAt } from "../evidence/fault-reach.ts";
import { requestOf } from "../evidence/key-scope.ts";
import { type Answered, endpointOf, isMismatch, isServerError, isSuccess, name } from "../evidence/responses.ts";
import { delayMicros, mayHaveMissedProcessor } from "../evidence/slow-machine.ts";
import { lastTouching, type Span, spansOf } from "../evidence/spans.ts";

/** Statuses by which a gateway answers for a target that may still be at work (RFC 9110 sections 15.6.3, 15.6.5). */
const GATEWAY_STATUSES: readonly number[] = [502, 504];

export const conflictOnlyWhileInFlight = {
  id: "conflict-only-while-in-flight",
  level: "must",
  statement: "An attempt is told that its duplicate is in flight only while another attempt may be executing",

  check(history: History) {
    const silent = withoutConflicts(history.contract);
    if (silent !== null) return silent;
    const violations: Violation[] = [];
    let checked = 0;
    for (const use of keyUses(history)) {
      const holders = use.conflicts.filter((conflict) => mayBeHolder(history, use, conflict));
      const conflicts = use.conflicts.filter((conflict) => !holders.includes(conflict));
      if (conflicts.length === 0) continue;
      checked += conflicts.length;
      if (isExplainedAtOnce(history, use, conflicts)) continue;
      const executing = spansOf([
        ...use.others.flatMap((one) => executionOf(history, use, one) ?? []),
        ...holders.map((holder) => holdOf(history, holder)),
      ]);
      const untrue = conflicts.find((conflict) => lastTouching(executing, conflict) === null);
      if (untrue !== undefined) violations.push(accuse(history.contract, use, untrue));
    }
    return verdictOf(checked, violations, "no attempt was told that its duplicate is in flight");
  },
} as const satisfies Invariant;

/** Mostly the first one was at work all the time, and nothing else needs a look. */
function isExplainedAtOnce(history: History, use: KeyUse, conflicts: readonly Answered[]): boolean {
  const [first] = use.others;
  const execution = first === undefined ? null : executionOf(history, use, first);
  return execution !== null && conflicts.every((conflict) => lastTouching([execution], conflict) !== null);
}

/**
 * After a lease its key is anybody's, and to come back is all it can be told. And where a fault lost the
 * acknowledgement of the first claim, the target may find that claim when it tries again, and take it for another's.
 */
function mayBeHolder(history: History, use: KeyUse, conflict: Answered): boolean {
  return hasOutlivedLease(history.contract, conflict) || mayHaveMetItself(history, use, conflict);
}

function mayHaveMetItself(history: History, { attempts }: KeyUse, conflict: Answered): boolean {
  const first = attempts.find(({ outcome }) => outcome.kind !== "refused");
  return conflict === first && explanationOf(history, conflict, ["fault"]) !== null;
}

/** The history does not show the new holder. If a call may be open, a process of the target can hold the key for long. */
function holdOf(history: History, holder: Answered): Span {
  const { invokedAt: from, completedAt } = holder;
  if (endpointOf(history, holder).isDownstream) return { from, until: Infinity };
  const isLeftHeld = !hasOutlivedLease(history.contract, holder);
  return { from, until: completedAt + (isLeftHeld ? leaseMicros(history.contract) : 0) };
}

/**
 * When the attempt may have been executing, at most; null where it certainly never was. A server error under a
 * fault may be that of a holder who does not know what became of his work, and rightly keeps the key for as long
 * as its lease; so does the lease of a holder who was killed. Where the outcome of a call to the processor may be
 * open, a process of the target that no attempt shows may be finding it out, as often as it takes.
 */
function executionOf(history: History, use: KeyUse, recorded: Recorded): Span | null {
  const { outcome, invokedAt: from, completedAt } = recorded;
  if (outcome.kind === "refused") return null;
  // It may have locked the key for a moment to find out whose it is.
  if (isTurnedDown(history, use, recorded)) return { from, until: completedAt };
  const fault = faultReach(history).lastTouching(recorded);
  const isDone = outcome.kind === "responded" && !mayStillHold(outcome.status, fault);
  if (isDone && !mayHaveMissedProcessor(history, recorded) && !mayAwaitItsLease(history, use, recorded))
    return { from, until: completedAt };
  const { isDownstream, slowMs } = endpointOf(history, recorded);
  if (isDownstream) return { from, until: Infinity };
  // It may have waited in a disturbed target's queue, and begun when the fault was over; not if its process was dead.
  const beganBefore = Math.min(
    killedAt(history, recorded) ?? Infinity,
    Math.max(completedAt, fault?.until ?? completedAt) + delayMicros(history),
  );
  // A holder who is alive and was asked to take his time may keep the key for all of it.
  const workMicros = recorded.attempt.condition === "slow" ? (slowMs ?? 0) * 1000 : 0;
  return { from, until: beganBefore + workMicros + leaseMicros(history.contract) };
}

/**
 * After an error it is safe to keep the claim until its lease ends, unless the contract promises something else. A lease
 * that is not documented must end while a client keeps retrying.
 */
function mayAwaitItsLease(history: History, { attempts }: KeyUse, failed: Recorded): boolean {
  const { stored, leaseMs } = history.contract;
  if (failed.attempt.condition !== "fails" || !isServerError(failed)) return false;
  if (stored.failedBeforeEffect !== "undocumented") return false;
  if (leaseMs !== "undocumented" || !attempts.some(({ attempt }) => attempt.persistent)) return true;
  return attempts.some((one) => one.invokedAt > failed.completedAt && isSuccess(history, one));
}

function mayStillHold(status: number, fault: Span | null): boolean {
  return GATEWAY_STATUSES.includes(status) || (status >= 500 && fault !== null);
}

/** It was told that the key belongs to another request. */
function isTurnedDown(history: History, { standsForOne }: KeyUse, recorded: Recorded): boolean {
  return isMismatch(history.contract, recorded) && !standsForOne && !isRefusedAsInvalid(history, recorded);
}

function leaseMicros({ leaseMs }: Contract): number {
  return leaseMs === "undocumented" ? Infinity : (leaseMs + LEASE_MARGIN_MS) * 1000;
}

function accuse(contract: Contract, use: KeyUse, conflict: Answered): Violation {
  const { key, attempts } = use;
  const { mismatch } = contract;
  const before = mismatch === "undocumented" ? undefined : otherRequest(contract, use, conflict);
  if (before !== undefined && mismatch !== "undocumented") {
    const promised = patternsText(mismatch);
    return violation([conflict], {
      message: `${name(conflict)} had another payload than ${name(before)} under the key ${key}, and the mismatch was answered by ${conflict.outcome.status}, as a duplicate in flight is, where the contract promises ${promised}: of ${counted(attempts.length, "attempt")} no other can have been executing`,
      expected: promised,
      actual: name(conflict),
    });
  }
  // The one that ended last before it: by then at the latest there was an answer for the key.
  const last = use.others.reduce<Recorded | null>((latest, one) => {
    const isBefore = one.completedAt < conflict.invokedAt;
    return isBefore && (latest === null || one.completedAt > latest.completedAt) ? one : latest;
  }, null);
  return violation([...(last === null ? [] : [last]), conflict], {
    message: `${name(conflict)} was told that a duplicate is in flight, and of ${counted(attempts.length, "attempt")} with key ${key} no other can have been`,
    expected: "an answer other than a conflict, since nothing was executing",
    actual: name(conflict),
  });
}

/** The key's first request, where this one is another of the same caller and endpoint. */
function otherRequest(contract: Contract, { attempts }: KeyUse, { attempt }: Answered): Recorded | undefined {
  const [first] = attempts.filter(
    ({ attempt: { caller, endpoint, query } }) =>
      caller === attempt.caller && endpoint === attempt.endpoint && query === attempt.query,
  );
  const isOther = first !== undefined && requestOf(contract, first.attempt) !== requestOf(contract, attempt);
  return isOther ? first : undefined;
}
