/** Finds operations that failed permanently, although the provider had only told the service to retry later. */

import { weighed } from "../../../model/judging/harm.ts";
import { dependencyCallsOf } from "../../../model/run/calls-of.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Violation, violation } from "../../../model/run/invariant.ts";
import { type OutboundCall, PROVIDER_RETRY_AFTER_S, siteOf } from "../../../model/run/outbound.ts";
import { hasResponse, isConflict, isSuccess, name, type RecordedResponse } from "../../../model/run/responses.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import { excerpt, type Micros } from "../../../model/target/operation.ts";
import { USUAL_CONFLICTS } from "../../../model/target/retry-signal.ts";
import { jobOf } from "../evidence/effects/jobs.ts";
import type { ReferenceUse } from "../evidence/effects/reference-use.ts";
import { storesErrors } from "../evidence/excuses/errors.ts";
import { oncePerHistory } from "../evidence/once.ts";
import { isFinalRefusal, validOperations } from "../evidence/responses/final-refusal.ts";

export interface FinalThrottle {
  /**
   * `refusal`: the client got a final refusal. `stored`: each retry got the same error. `job`: the job gave up without
   * a retry.
   */
  readonly how: "refusal" | "stored" | "job";
  readonly use: ReferenceUse;
  readonly call: OutboundCall;
  readonly witnesses: readonly [RecordedResponse, ...RecordedResponse[]];
}

export const finalThrottles = oncePerHistory((history): readonly FinalThrottle[] => {
  if (history.run.isReceiver || !history.outbound?.calls.some(({ throttled }) => throttled)) return [];
  return validOperations(history).flatMap((use) => {
    const calls = dependencyCallsOf(history, use.reference);
    const call = calls.findLast(({ throttled }) => throttled !== undefined);
    if (call === undefined) return [];
    const again = calls.find((one) => siteOf(one) === siteOf(call) && one.at > call.at);
    const first = use.attempts.find(({ invokedAt, completedAt }) => invokedAt <= call.at && call.at <= completedAt);
    const isRetried = again !== undefined && again.at <= (first?.completedAt ?? Infinity);
    if (first !== undefined && !isRetried && isFinalRefusal(history, first))
      return { how: "refusal", use, call, witnesses: [first] };
    if (again !== undefined) return [];
    const stored = first && storedAnswer(history, use, first, call);
    if (stored) return { how: "stored", use, call, witnesses: stored };
    // Blames a job only if a single 429 made it fail. It may correctly give up after several tries, or after a server
    // error.
    const isOnly = call.throttled === 429 && calls.filter(({ cut }) => cut).length === 1;
    const failed = use.attempts.filter(hasResponse).find((one) => jobOf(history, one)?.ending === "failed");
    return failed && isOnly ? { how: "job", use, call, witnesses: [failed] } : [];
  });
});

export function throttleViolation(history: History, { how, use, call, witnesses }: FinalThrottle): Violation {
  const last = witnesses.at(-1) ?? witnesses[0];
  const ends = {
    refusal: `${name(last)} told the client that its request is refused for good`,
    stored: `${name(last)} still got that error after the wait, while new keys succeeded. The service never called again`,
    job: `the job of ${name(last)} ended as failed. The service never called again`,
  };
  return violation(witnesses, {
    ...weighed("throttled-for-good"),
    message: `${siteOf(call)} responded with ${call.throttled} and Retry-After for ${use.reference}, and ${ends[how]}`,
    expected: "another try of the call, or a response that tells the client to retry",
    actual: jobOf(history, last)?.got ?? `${last.outcome.status} ${excerpt(last.outcome.body.text)}`,
  });
}

/**
 * Detects a temporary error that the service has stored: the last attempt still got it after every `Retry-After` had
 * passed. Returns the first and the last attempt, or null.
 */
function storedAnswer(
  history: History,
  { attempts }: ReferenceUse,
  first: Recorded,
  call: OutboundCall,
): FinalThrottle["witnesses"] | null {
  const last = attempts.at(-1);
  if (last === undefined || !hasResponse(first) || !hasResponse(last)) return null;
  const { status } = first.outcome;
  if (last.outcome.status !== status || !mustNotLast(history, last)) return null;
  const isOver = last.invokedAt > first.completedAt + waitOf(first);
  const hasEnded = attempts.some(
    (one) => isSuccess(history, one) || (isFinal(history.contract, one.outcome) && !hasStatus(one, status)),
  );
  return isOver && !hasEnded && isServedBetween(history, call, last) ? [first, last] : null;
}

function hasStatus(one: Recorded, status: number): boolean {
  return hasResponse(one) && one.outcome.status === status;
}

/**
 * Whether this error should have ended by now. Excludes conflicts, which last for a lease, and server errors that the
 * contract stores.
 */
function mustNotLast({ contract }: History, last: RecordedResponse): boolean {
  const { status } = last.outcome;
  if (isConflict(contract, last)) return false;
  if (status >= 500) return status === 503 && !storesErrors(contract);
  return status === 429 || (status >= 400 && !USUAL_CONFLICTS.includes(status));
}

/**
 * The longer of the provider's and the service's `Retry-After`. A date counts as infinite, because it may be far in the
 * future.
 */
function waitOf({ outcome }: RecordedResponse): Micros {
  const seconds = Number(outcome.headers["retry-after"] ?? 0);
  return Math.max(PROVIDER_RETRY_AFTER_S, Number.isNaN(seconds) ? Infinity : seconds) * 1_000_000;
}

function isServedBetween(history: History, call: OutboundCall, last: Recorded): boolean {
  return history.operations.some(
    ({ attempts: [one] }) =>
      one?.attempt.endpoint === last.attempt.endpoint &&
      one.invokedAt > call.at &&
      one.completedAt < last.invokedAt &&
      isSuccess(history, one),
  );
}
