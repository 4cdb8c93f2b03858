/** Checks that a request gets "in progress" only while another attempt with its key may be running. */

import { counted } from "../../../core/counted.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import {
  endpointOf,
  isMismatch,
  isServerError,
  isSuccess,
  name,
  type RecordedResponse,
} from "../../../model/run/responses.ts";
import { hasOutlivedLease } from "../../../model/run/retry-policy.ts";
import { LEASE_MARGIN_MS } from "../../../model/run/tolerances.ts";
import { type Contract, patternsText } from "../../../model/target/contract.ts";
import { explanationOf } from "../evidence/excuses/explanation.ts";
import { faultReach, killedAt } from "../evidence/excuses/fault-reach.ts";
import { delayMicros, mayHaveMissedProcessor } from "../evidence/excuses/slow-machine.ts";
import { isRefusedAsInvalid, type KeyUse, keyUses, withoutConflicts } from "../evidence/keys/conflict.ts";
import { requestOf } from "../evidence/keys/key-scope.ts";
import { lastTouching, type Span, spansOf } from "../evidence/spans.ts";

/** A gateway sends these statuses while the target may still be running (RFC 9110 sections 15.6.3, 15.6.5). */
const GATEWAY_STATUSES: readonly number[] = [502, 504];

export const conflictOnlyWhileInFlight = {
  id: "conflict-only-while-in-flight",
  level: "must",
  statement: 'A request gets an "in progress" response only while another request with its key may be running',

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
    return verdictOf(checked, violations, 'no request got an "in progress" response');
  },
} as const satisfies Invariant;

/** Fast path: usually the first attempt was running during all of the conflicts. */
function isExplainedAtOnce(history: History, use: KeyUse, conflicts: readonly RecordedResponse[]): boolean {
  const [first] = use.others;
  const execution = first === undefined ? null : executionOf(history, use, first);
  return execution !== null && conflicts.every((conflict) => lastTouching([execution], conflict) !== null);
}

/**
 * Whether an attempt that got "in progress" may itself have claimed the key. There are two cases:
 * - Its lease expired, and another attempt took over.
 * - A fault lost the store's reply to its claim, so the service retried and found its own claim.
 */
function mayBeHolder(history: History, use: KeyUse, conflict: RecordedResponse): boolean {
  return hasOutlivedLease(history.contract, conflict) || mayHaveMetItself(history, use, conflict);
}

function mayHaveMetItself(history: History, { attempts }: KeyUse, conflict: RecordedResponse): boolean {
  const first = attempts.find(({ outcome }) => outcome.kind !== "refused");
  return conflict === first && explanationOf(history, conflict, ["fault"]) !== null;
}

/**
 * How long the key may stay held. The history does not show the new holder. With an unresolved provider call, the
 * target can hold the key for any time.
 */
function holdOf(history: History, holder: RecordedResponse): Span {
  const { invokedAt: from, completedAt } = holder;
  if (endpointOf(history, holder).isDownstream) return { from, until: Infinity };
  const isLeftHeld = !hasOutlivedLease(history.contract, holder);
  return { from, until: completedAt + (isLeftHeld ? leaseMicros(history.contract) : 0) };
}

/**
 * Returns the longest period in which the attempt may have held its key, or null if it never ran. After a kill, or a
 * server error under a fault, the key may stay held until the lease expires. If the result of a processor call may be
 * unknown, a background process may hold the key indefinitely to resolve it.
 */
function executionOf(history: History, use: KeyUse, recorded: Recorded): Span | null {
  const { outcome, invokedAt: from, completedAt } = recorded;
  if (outcome.kind === "refused") return null;
  // A request that got a mismatch may have locked the key briefly to compare the payload.
  if (isTurnedDown(history, use, recorded)) return { from, until: completedAt };
  const fault = faultReach(history).lastTouching(recorded);
  const isDone = outcome.kind === "responded" && !mayStillHold(outcome.status, fault);
  if (isDone && !mayHaveMissedProcessor(history, recorded) && !mayAwaitItsLease(history, use, recorded))
    return { from, until: completedAt };
  const { isDownstream, slowMs } = endpointOf(history, recorded);
  if (isDownstream) return { from, until: Infinity };
  // The attempt may have been queued during a fault and started afterwards, unless its process was killed.
  const beganBefore = Math.min(
    killedAt(history, recorded) ?? Infinity,
    Math.max(completedAt, fault?.until ?? completedAt) + delayMicros(history),
  );
  // Adds the injected delay, because a slowed request may hold the key for all of that time.
  const workMicros = recorded.attempt.condition === "slow" ? (slowMs ?? 0) * 1000 : 0;
  return { from, until: beganBefore + workMicros + leaseMicros(history.contract) };
}

/**
 * Whether a failed attempt may keep the key until its lease ends. That is safe unless the contract promises otherwise.
 * An undocumented lease must end while a client keeps retrying.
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

/** Whether the attempt got a mismatch, because the key belongs to another request. */
function isTurnedDown(history: History, { standsForOne }: KeyUse, recorded: Recorded): boolean {
  return isMismatch(history.contract, recorded) && !standsForOne && !isRefusedAsInvalid(history, recorded);
}

function leaseMicros({ leaseMs }: Contract): number {
  return leaseMs === "undocumented" ? Infinity : (leaseMs + LEASE_MARGIN_MS) * 1000;
}

function accuse(contract: Contract, use: KeyUse, conflict: RecordedResponse): Violation {
  const { key, attempts } = use;
  const { mismatch } = contract;
  const before = mismatch === "undocumented" ? undefined : otherRequest(contract, use, conflict);
  if (before !== undefined && mismatch !== "undocumented") {
    const promised = patternsText(mismatch);
    return violation([conflict], {
      kind: "conflict-for-mismatch",
      message:
        `${name(conflict)} reused the key ${key} of ${name(before)} with a different payload and got ` +
        `${conflict.outcome.status}, which means "in progress", but the contract promises ${promised} for a ` +
        `mismatch; among ${counted(attempts.length, "attempt")}, no other one was still running`,
      expected: promised,
      actual: name(conflict),
    });
  }
  // Finds the last attempt that ended before the conflict, as evidence that the key already had a response.
  const last = use.others.reduce<Recorded | null>((latest, one) => {
    const isBefore = one.completedAt < conflict.invokedAt;
    return isBefore && (latest === null || one.completedAt > latest.completedAt) ? one : latest;
  }, null);
  return violation([...(last === null ? [] : [last]), conflict], {
    kind: "conflict-without-duplicate",
    message:
      `${name(conflict)} got an "in progress" response, but among ${counted(attempts.length, "attempt")} with key ` +
      `${key}, no other one was still running`,
    expected: 'a response other than "in progress", because no request was running',
    actual: name(conflict),
  });
}

/** The key's first request from the same caller to the same endpoint, if its payload differs from this one. */
function otherRequest(contract: Contract, { attempts }: KeyUse, { attempt }: RecordedResponse): Recorded | undefined {
  const [first] = attempts.filter(
    ({ attempt: { caller, endpoint, query } }) =>
      caller === attempt.caller && endpoint === attempt.endpoint && query === attempt.query,
  );
  const isOther = first !== undefined && requestOf(contract, first.attempt) !== requestOf(contract, attempt);
  return isOther ? first : undefined;
}
