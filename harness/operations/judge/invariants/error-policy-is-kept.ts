/** After an error, the target stores it or releases the key, as the contract says for that class of errors. */

import { dependencyCallsOf, mainCallsOf } from "../../../model/run/calls-of.ts";
import type { History, KeyGroup, Recorded } from "../../../model/run/history.ts";
import {
  excusedSkip,
  type Invariant,
  undocumented,
  type Violation,
  verdictOf,
  violation,
} from "../../../model/run/invariant.ts";
import {
  firstCompleted,
  firstSuccess,
  isConflict,
  isConflictOrMismatch,
  isServerError,
  isSuccess,
  name,
  type RecordedResponse,
  withinRetention,
} from "../../../model/run/responses.ts";
import type { Contract, Storage } from "../../../model/target/contract.ts";
import { learnedStatus } from "../../../model/target/inner-error.ts";
import { describe } from "../../../model/target/operation.ts";
import { CAUSED_BY_THE_RUN, type Explanation, explanationOf } from "../evidence/excuses/explanation.ts";
import { isRefusedAsInvalid } from "../evidence/keys/conflict.ts";
import { ownGroups, requestOf } from "../evidence/keys/key-scope.ts";
import { isAboutItsKey } from "../evidence/keys/owner.ts";
import { difference } from "../evidence/responses/response-difference.ts";
import { lastTouching, type Span, spansOf } from "../evidence/spans.ts";

export const errorPolicyIsKept = {
  id: "error-policy-is-kept",
  level: "must",
  statement:
    "After a validation error, a decline, or a failure before any effect, the service stores the error or releases " +
    "the key, as the contract says",

  check(history: History) {
    const { stored } = history.contract;
    if (Object.values(stored).every((storage) => storage === "undocumented")) {
      return undocumented("what happens to a key after an error");
    }
    const policies: Policies = {
      validation: theOnly(stored.validation),
      failure: theOnly(stored.failedBeforeEffect),
      decline: theOnly(stored.declined),
    };
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of ownGroups(history)) {
      for (const trial of trialsOf(history, group, policies)) {
        if (trial === null) continue;
        checked += trial.judged.length;
        const broken = trial.judged.find((later) => !trial.keeps(later));
        if (broken !== undefined) violations.push(accuse(history.contract, trial, broken));
      }
    }
    if (checked === 0 && isLeftOpen(history, policies)) return LEFT_OPEN;
    if (checked === 0 && hasOvercomeFailures(history)) return OVERCOME;
    if (checked === 0 && hasMinorDeclines(history)) return MINOR_DECLINES;
    return verdictOf(checked, violations, "no key was used again after an error");
  },
} as const satisfies Invariant;

/** The causes that excuse a retry for failing again. */
const ACCEPTED: readonly Explanation[] = [...CAUSED_BY_THE_RUN, "missed-deadline"];

type Policy = "stored" | "released";

interface Policies {
  readonly validation: Policy | null;
  readonly failure: Policy | null;
  readonly decline: Policy | null;
}

/** An error, the attempts after it, and a test of whether an attempt got what the contract promises. */
interface Trial {
  readonly error: RecordedResponse;
  readonly judged: readonly RecordedResponse[];
  readonly expected: string;
  keeps(later: RecordedResponse): boolean;
}

/** Returns the policy if the contract allows exactly one. Otherwise returns null, and any response is acceptable. */
function theOnly(storage: Storage): Policy | null {
  return storage !== "undocumented" && storage.length === 1 ? (storage[0] ?? null) : null;
}

const LEFT_OPEN = excusedSkip(
  "the contract leaves open what happens to a key after the errors that occurred",
  "not-promised",
);

const OVERCOME = excusedSkip(
  "every request that Idemproof tried to make fail succeeded: the service retries " +
    "internally, or `fails` has no effect",
);

const MINOR_DECLINES = excusedSkip("a dependency declined a call, but no client got an error response for it");

function hasMinorDeclines(history: History): boolean {
  return history.operations.some(({ reference }) =>
    dependencyCallsOf(history, reference).some(({ result }) => result === "declined"),
  );
}

function hasOvercomeFailures(history: History): boolean {
  const failing = history.attempts.filter(wasToFail);
  return failing.length > 0 && failing.every((one) => isSuccess(history, one));
}

function isLeftOpen(history: History, { validation, failure, decline }: Policies): boolean {
  return history.operations.some(({ kinds }) =>
    kinds.some(
      ({ payload, condition, reference }) =>
        (validation === null && payload.kind === "invalid") ||
        (failure === null && condition === "fails") ||
        (decline === null && wasDeclined(history, reference)),
    ),
  );
}

function trialsOf(
  history: History,
  group: KeyGroup,
  { validation, failure, decline }: Policies,
): readonly (Trial | null)[] {
  return [
    afterInvalid(history, group, validation),
    afterFailure(history, group, failure),
    afterDecline(history, group, decline),
  ];
}

function afterInvalid(history: History, group: KeyGroup, policy: Policy | null): Trial | null {
  const { contract } = history;
  // Checks only the invalid body from the target file. A generated invalid list item may be rejected by another layer,
  // which the promise does not cover.
  if (policy === null || !group.kinds.some(({ payload }) => payload.kind === "invalid" && !payload.item)) return null;
  const attempts = withinRetention(contract, group);
  const error = firstCompleted(attempts, (one): one is RecordedResponse => isInvalidResponse(history, one));
  if (error === null || !ownsItsKey(contract, group, error)) return null;
  const later = attempts.filter((one): one is RecordedResponse => isLater(one, error) && isAboutItsKey(history, one));
  const isSame = (one: Recorded): boolean => asksTheSame(contract, one, error);
  if (policy === "released") return executed(history, group, error, later.filter(isCorrected));
  return {
    error,
    judged: later.filter((one) => isSame(one) || isCorrected(one)),
    expected: `the stored ${describe(error.outcome)} again, and no success for a corrected request`,
    keeps: (one) => (isSame(one) ? isEqual(contract, error, one) : !isSuccess(history, one)),
  };
}

/** Whether the response is a validation error that cannot also mean "in progress". */
function isInvalidResponse(history: History, recorded: Recorded): recorded is RecordedResponse {
  return isRefusedAsInvalid(history, recorded) && !isConflict(history.contract, recorded);
}

/**
 * Whether only this request had used the key before the error. The error is then about the request, and not a payload
 * mismatch.
 */
function ownsItsKey(contract: Contract, { attempts }: KeyGroup, error: RecordedResponse): boolean {
  return attempts.every((one) => one.invokedAt > error.completedAt || asksTheSame(contract, one, error));
}

/**
 * Checks the policy `released` after a validation error: the corrected request must succeed, unless other requests
 * competed for the key. Later retries are not checked here, because the success proves that the key was released.
 */
function executed(
  history: History,
  group: KeyGroup,
  error: RecordedResponse,
  corrected: readonly RecordedResponse[],
): Trial | null {
  const { contract } = history;
  const [first] = corrected;
  if (first === undefined) return null;
  const same = corrected.filter((one) => asksTheSame(contract, one, first));
  const rivals = group.attempts.filter((one) => !asksTheSame(contract, one, first));
  const taken = spansOf(rivals.flatMap((rival) => claimOf(history, rival, error)));
  const servedAt = firstSuccess(history, same)?.completedAt ?? Infinity;
  const isOpen = (one: RecordedResponse): boolean => one.invokedAt <= servedAt && lastTouching(taken, one) === null;
  return {
    error,
    judged: same.filter((one) => !isConflict(contract, one) && isOpen(one)),
    expected: "a success, since a validation error releases its key",
    keeps: (one) => isSuccess(history, one),
  };
}

/**
 * Returns the period in which a competing request may hold the key. The invalid request releases it on completion, and
 * any other request may keep it forever.
 */
function claimOf(history: History, rival: Recorded, error: RecordedResponse): readonly Span[] {
  if (rival.outcome.kind === "refused") return [];
  const leavesItFree = asksTheSame(history.contract, rival, error) && isInvalidResponse(history, rival);
  return [{ from: rival.invokedAt, until: leavesItFree ? rival.completedAt : Infinity }];
}

function afterFailure(history: History, group: KeyGroup, policy: Policy | null): Trial | null {
  const { contract } = history;
  if (policy === null || !group.kinds.some(({ condition }) => condition === "fails")) return null;
  const attempts = withinRetention(contract, group);
  const error = firstCompleted(attempts, (one): one is RecordedResponse => wasToFail(one) && isServerError(one));
  if (error === null) return null;
  const later = attempts.filter(
    (one): one is RecordedResponse =>
      isLater(one, error) &&
      asksTheSame(contract, one, error) &&
      (isServerError(one) || isAboutItsKey(history, one)) &&
      explanationOf(history, one, ACCEPTED) === null,
  );
  return policy === "stored" ? repeated(contract, group, error, later) : released(history, group, error, later);
}

/** Policy `stored`: retries must get the same failure, if it was the key's first attempt and no other overlapped it. */
function repeated(
  contract: Contract,
  group: KeyGroup,
  error: RecordedResponse,
  later: readonly RecordedResponse[],
): Trial | null {
  const [first, second] = group.attempts;
  if (first !== error || (second !== undefined && second.invokedAt <= error.completedAt)) return null;
  return {
    error,
    judged: later,
    expected: `the stored ${describe(error.outcome)} again`,
    keeps: (one) => isEqual(contract, error, one),
  };
}

/** Policy `released`: retries must not fail, unless they overlap another attempt that Idemproof made fail. */
function released(
  history: History,
  group: KeyGroup,
  error: RecordedResponse,
  later: readonly RecordedResponse[],
): Trial {
  const failing = spansOf(group.attempts.filter(wasToFail).map(atMost));
  return {
    error,
    judged: later.filter(
      (one) => (isServerError(one) && lastTouching(failing, one) === null) || isSuccess(history, one),
    ),
    expected: "no server error, since a failure before any effect releases its key",
    keeps: (one) => !isServerError(one),
  };
}

/**
 * Checks that a decline is final: a retry must get the same response, without a second call that could succeed. The
 * processor's log proves the decline, and the first final refusal is the expected response.
 */
function afterDecline(history: History, group: KeyGroup, policy: Policy | null): Trial | null {
  const { contract } = history;
  if (policy !== "stored" || !group.kinds.every(({ reference }) => wasDeclined(history, reference))) {
    return null;
  }
  const attempts = withinRetention(contract, group);
  const error = firstCompleted(attempts, (one): one is RecordedResponse => isDeclineResponse(history, one));
  if (error === null || !ownsItsKey(contract, group, error)) return null;
  return {
    error,
    judged: attempts.filter(
      (one): one is RecordedResponse =>
        isLater(one, error) && asksTheSame(contract, one, error) && isAboutItsKey(history, one),
    ),
    expected: `the stored ${describe(error.outcome)} again, because the processor's decline is final`,
    keeps: (one) => isEqual(contract, error, one),
  };
}

/**
 * Whether the processor's first decision was a decline. Ignores refusals that it did not store, because they are not
 * final.
 */
function wasDeclined(history: History, reference: string): boolean {
  const calls = mainCallsOf(history, reference).filter(({ isUnstored }) => !isUnstored);
  return calls.find(({ result }) => result === "executed" || result === "declined")?.result === "declined";
}

function isDeclineResponse(history: History, one: Recorded): one is RecordedResponse {
  const { contract } = history;
  return (
    isAboutItsKey(history, one) &&
    learnedStatus(one.outcome) >= 400 &&
    !isSuccess(history, one) &&
    !isConflictOrMismatch(contract, one) &&
    !isRefusedAsInvalid(history, one)
  );
}

/** The period from the attempt's start until it has certainly stopped running. */
function atMost({ invokedAt, completedAt, outcome }: Recorded): Span {
  return { from: invokedAt, until: outcome.kind === "indeterminate" ? Infinity : completedAt };
}

function wasToFail({ attempt }: Recorded): boolean {
  return attempt.condition === "fails";
}

function isCorrected({ attempt: { payload } }: Recorded): boolean {
  return payload.kind === "original" || payload.kind === "spelling";
}

function isLater(one: Recorded, error: RecordedResponse): boolean {
  return one.invokedAt > error.completedAt && !wasToFail(one);
}

function asksTheSame(contract: Contract, one: Recorded, other: Recorded): boolean {
  return requestOf(contract, one.attempt) === requestOf(contract, other.attempt);
}

function isEqual(contract: Contract, error: RecordedResponse, later: RecordedResponse): boolean {
  return difference(error.outcome, later.outcome, contract, []) === null;
}

function accuse(contract: Contract, { error, expected }: Trial, broken: RecordedResponse): Violation {
  const found =
    error.outcome.status === broken.outcome.status ? difference(error.outcome, broken.outcome, contract, []) : null;
  return violation([error, broken], {
    kind: "unpromised-response",
    message:
      `${name(broken)} reused the key after the error in ${name(error)}, and did not get ` +
      "the response that the contract promises",
    expected,
    actual: found === null ? name(broken) : `${name(broken)} with a different ${found.what}: ${found.actual}`,
  });
}
