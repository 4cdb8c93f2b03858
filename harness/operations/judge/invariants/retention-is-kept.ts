/**
 * The response is replayed until the end of the retention. After it, the key starts a new operation or is treated as
 * the contract says.
 */

import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import { type Invariant, undocumented, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { saySame } from "../../../model/run/response-values.ts";
import {
  firstSuccess,
  isMarkedReplay,
  isMismatch,
  isSuccess,
  name,
  type RecordedResponse,
} from "../../../model/run/responses.ts";
import { hasOutlivedLease } from "../../../model/run/retry-policy.ts";
import { AFTER_RETENTION_MS } from "../../../model/run/tolerances.ts";
import { excerptAround, type Micros } from "../../../model/target/operation.ts";
import { ownGroups, requestOf } from "../evidence/keys/key-scope.ts";
import { deviation, isAboutItsKey } from "../evidence/keys/owner.ts";
import { lastTouching, type Spans, spansOf } from "../evidence/spans.ts";

export const retentionIsKept = {
  id: "retention-is-kept",
  level: "must",
  statement:
    "The service replays a response until the key's retention ends, and then treats the key as the contract says",

  check(history: History) {
    const { retentionMs } = history.contract;
    if (retentionMs === "undocumented") return undocumented("the retention");
    const faults = spansOf(history.faults);
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of ownGroups(history)) {
      const original = firstSuccess(history, group.attempts);
      if (original === null) continue;
      const late = lateRetries(history, group, original, retentionMs * 1000).filter((one) =>
        isFaultFree(faults, original, one),
      );
      const after = laterOperations(history, group, original, retentionMs * 1000);
      checked += late.length + after.length;
      const found = firstLost(history, original, late) ?? firstWronglyTreated(history, original, after);
      if (found !== null) violations.push(found);
    }
    return verdictOf(checked, violations, "no key was reused late in its retention or after it");
  },
} as const satisfies Invariant;

/**
 * Selects the retries that ran entirely within the second half of the retention. Skips those sent after the stored
 * response had already changed, because expiry did not cause that loss.
 */
function lateRetries(
  history: History,
  { attempts }: KeyGroup,
  original: RecordedResponse,
  retention: Micros,
): readonly RecordedResponse[] {
  const start = attempts[0]?.invokedAt ?? 0;
  if ((attempts.at(-1)?.invokedAt ?? 0) <= start + retention / 2 || !wasAlone(attempts, original)) return [];
  const request = requestOf(history.contract, original.attempt);
  const same = attempts.filter(
    (one): one is RecordedResponse =>
      one.invokedAt > original.completedAt &&
      one.attempt.condition !== "fails" &&
      requestOf(history.contract, one.attempt) === request &&
      isAboutItsKey(history, one),
  );
  const lostAt = lossOf(history, original, same);
  const meddledAt = firstOtherRequest(history, attempts, request);
  return same.filter(
    ({ invokedAt, completedAt }) =>
      invokedAt > start + retention / 2 &&
      completedAt < start + retention &&
      invokedAt <= lostAt &&
      completedAt < meddledAt,
  );
}

/**
 * Whether no fault was active between the two attempts. Otherwise the fault is a more likely cause of a lost response
 * than expiry.
 */
function isFaultFree(faults: Spans, { invokedAt }: RecordedResponse, { completedAt }: RecordedResponse): boolean {
  return lastTouching(faults, { invokedAt, completedAt }) === null;
}

/** Returns when a different request first used the key. After that, a changed response does not prove early expiry. */
function firstOtherRequest({ contract }: History, attempts: readonly Recorded[], request: string): Micros {
  const other = attempts.find(
    ({ attempt, outcome }) => outcome.kind !== "refused" && requestOf(contract, attempt) !== request,
  );
  return other?.invokedAt ?? Infinity;
}

/** True if no other attempt used the key before the original got its response. */
function wasAlone(attempts: readonly Recorded[], original: RecordedResponse): boolean {
  return attempts.every(
    (one) => one === original || one.invokedAt > original.completedAt || one.outcome.kind === "refused",
  );
}

/** Returns when a retry first got a response that differs from the original, or Infinity. */
function lossOf(history: History, original: RecordedResponse, same: readonly RecordedResponse[]): Micros {
  const others = same.filter((one) => deviation(history, original, one) !== null);
  return others.reduce((earliest, { completedAt }) => Math.min(earliest, completedAt), Infinity);
}

function firstLost(history: History, original: RecordedResponse, late: readonly RecordedResponse[]): Violation | null {
  for (const one of late) {
    const found = deviation(history, original, one);
    if (found === null) continue;
    return violation([original, one], {
      kind: "forgotten-early",
      message:
        `${name(one)} came within retention but did not get the response of ` +
        `${name(original)}: it got a different ${found.what}`,
      expected: found.expected,
      actual: found.actual,
    });
  }
  return null;
}

/** The first response of an operation that used a key after it had been idle for a whole retention. */
interface LaterOperation {
  readonly response: RecordedResponse;
  /** This is the operation's first attempt and no other was in flight, so nothing else explains the response. */
  readonly isAlone: boolean;
}

function laterOperations(
  history: History,
  group: KeyGroup,
  original: RecordedResponse,
  retention: Micros,
): readonly LaterOperation[] {
  if (history.contract.afterRetention === "undocumented") return [];
  const pause = retention + AFTER_RETENTION_MS * 1000;
  const seen = new Set([original.attempt.operation]);
  const later: LaterOperation[] = [];
  for (const uses of usesOf(group, pause)) {
    const [first] = uses;
    const isNew = first !== undefined && first.invokedAt > original.completedAt && !seen.has(first.attempt.operation);
    const found = isNew ? firstResponse(history, first, uses) : null;
    if (found !== null) later.push(found);
    for (const { attempt } of uses) seen.add(attempt.operation);
  }
  return later;
}

/** Splits a key's attempts into groups, at each gap in which the key was certainly unused for longer than `pause`. */
function usesOf({ attempts }: KeyGroup, pause: Micros): readonly (readonly Recorded[])[] {
  const uses: Recorded[][] = [];
  let usedUntil = -Infinity;
  for (const one of attempts) {
    if (one.outcome.kind === "refused") continue;
    const current = uses.at(-1);
    if (current === undefined || one.invokedAt > usedUntil + pause) uses.push([one]);
    else current.push(one);
    usedUntil = Math.max(usedUntil, useEndOf(one));
  }
  return uses;
}

/**
 * Returns when the attempt stopped using its key. Infinity if it got no response, because it may still hold the key.
 */
function useEndOf({ outcome, completedAt }: Recorded): Micros {
  return outcome.kind === "responded" ? completedAt : Infinity;
}

function firstResponse(history: History, first: Recorded, uses: readonly Recorded[]): LaterOperation | null {
  const own = uses.filter(({ attempt }) => attempt.operation === first.attempt.operation);
  const response = own.reduce((one, other) => (other.completedAt < one.completedAt ? other : one), first);
  const { payload, condition } = response.attempt;
  if (payload.kind === "invalid" || condition === "fails" || !isAboutItsKey(history, response)) return null;
  const others = uses.filter((one) => one !== response && one.invokedAt <= response.completedAt);
  if (others.some(({ attempt }) => attempt.operation !== first.attempt.operation)) return null;
  const isAlone = others.length === 0 && !hasOutlivedLease(history.contract, response);
  return isAlone || isSuccess(history, response) ? { response, isAlone } : null;
}

function firstWronglyTreated(
  history: History,
  original: RecordedResponse,
  later: readonly LaterOperation[],
): Violation | null {
  for (const { response, isAlone } of later) {
    const isOld = isOldResponse(history, original, response, isAlone);
    if (isPromised(history, response, isOld)) continue;
    return violation([original, response], {
      kind: "unpromised-after-expiry",
      message:
        `${name(response)} reused the key of ${name(original)} after it had ` +
        `expired${isOld ? ", and got the old response" : ""}`,
      expected: promiseText(history),
      actual: isOld
        ? `the old response, ${excerptAround(response.outcome.body.text, original.attempt.reference)}`
        : name(response),
    });
  }
  return null;
}

function isPromised(history: History, response: RecordedResponse, isOld: boolean): boolean {
  const { afterRetention, mismatch } = history.contract;
  const { status } = response.outcome;
  if (isSuccess(history, response)) return afterRetention.includes(isOld ? "kept" : "new");
  if (status < 400) return false;
  // If the service keeps expired keys, it may reject the new operation as a payload mismatch.
  const isMistaken = mismatch === "undocumented" || isMismatch(history.contract, response);
  return afterRetention.includes("refused") || (afterRetention.includes("kept") && isMistaken);
}

/**
 * Whether a new operation got the expired key's old response: its first attempt is marked as a replay, or its body is
 * that of the old operation.
 */
function isOldResponse(
  { contract }: History,
  original: RecordedResponse,
  response: RecordedResponse,
  isAlone: boolean,
): boolean {
  if (isAlone && isMarkedReplay(contract, response) === true) return true;
  const { reference } = original.attempt;
  const { body } = response.outcome;
  return (
    reference !== response.attempt.reference && saySame(body, original.outcome.body) && body.text.includes(reference)
  );
}

function promiseText({ contract: { afterRetention } }: History): string {
  const texts = {
    new: "a new success response",
    refused: "a refusal",
    kept: "the first operation's response, while the key is still stored",
  };
  return afterRetention === "undocumented" ? "" : afterRetention.map((one) => texts[one]).join(", or ");
}
