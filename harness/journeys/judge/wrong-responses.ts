/** What the clients of a trial were told, where no clean sequence tells them that. */

import type { Told, WEIGHTS } from "../../judge/ledger/harm.ts";
import { keyUseIn, NEW_KEY } from "../../model/run/key-use.ts";
import type { ReadResponse } from "../../model/run/route-facts.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { differencesBetween } from "../../model/run/state-changes.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";
import { varyingIn } from "./differences.ts";
import { decided, type Weight } from "./policy.ts";
import { RESPONSE_POLICY } from "./response-policy.ts";
import { cleanOf, countOf, hasSuccess, isOfEachTry, writesOfRequest } from "./right-ends.ts";
import { moneyIn } from "./roles/calls.ts";
import { likenessOf } from "./roles/likeness.ts";
import { movesAmount } from "./roles/quantities.ts";
import { roleOf } from "./roles/roles.ts";
import type { Comparison } from "./violation.ts";

interface Finding {
  readonly kind: ViolationKind;
  /** For the ledger: what the client believes, and how the work compares with one execution. */
  readonly told: Told;
  readonly work: keyof typeof WEIGHTS;
  readonly found: string;
  readonly expected: string;
  /** The field of a replay that has another amount. */
  readonly field?: string;
}

export interface WrongResponse extends Finding, Weight {}

/** `isRight`: no difference of the state is a failure. */
export function wrongResponseIn(comparison: Comparison, isRight: boolean): WrongResponse | null {
  const finding = findingIn(comparison, isRight);
  return (
    finding && {
      ...finding,
      ...decided(RESPONSE_POLICY, { ...comparison, kind: finding.kind, field: finding.field, isRight }),
    }
  );
}

function findingIn(comparison: Comparison, isRight: boolean): Finding | null {
  const { trial, explainsResponses } = comparison;
  if (trial.kind === "variation")
    return (
      replayOfOtherRequest(comparison) ??
      sharedProviderKey(comparison) ??
      bookedWithoutCall(comparison) ??
      resultOfOtherUser(comparison)
    );
  if (trial.fault && !hasSuccess(trial)) return lastingRefusal(comparison, isRight);
  const broken = isRight && trial.end.isStrict && brokenPromise(comparison);
  if (broken) return broken;
  if (!explainsResponses) return TOO_MANY_SUCCESSES;
  return isRight ? (otherResults(comparison) ?? otherAmount(comparison) ?? serverError(comparison)) : null;
}

const TOO_MANY_SUCCESSES: Finding = {
  kind: "extra-effect",
  told: "success",
  work: "surplus",
  found: "more requests succeed than if they come one after another",
  expected: "the successes and refusals of one order",
};

function brokenPromise({ trial: { end } }: Comparison): Finding | null {
  const facts = { told: "success-and-refusal", work: "equal" } as const;
  if (end.hasBlindCall) {
    const found = "the retry repeats a call that is still in flight";
    return { ...facts, kind: "blind-call", found, expected: "a status query before a second call" };
  }
  if (end.decline === undefined || end.responses[0]?.reading !== "refusal") return null;
  const found = "the client was told of the decline, and its retry was charged";
  return { ...facts, kind: "several-results", found, expected: "the same decline for each retry" };
}

function replayOfOtherRequest(comparison: Comparison): Finding | null {
  const { group, trial } = comparison;
  const without = cleanOf(group, trial.end.expects?.[0] ?? [], trial.story);
  if (without === undefined || trial.end.responses.at(-1)?.reading !== "success") return null;
  const isUnchanged = [without.end.changes, without.end.beforeJobs ?? without.end.changes].some((due) =>
    differencesBetween(trial.end.changes, due, varyingIn(group, trial)).every(
      (one) => roleOf(group, one) ?? (isOfEachTry(group, one.change.place) && likenessOf(one, comparison)),
    ),
  );
  if (!isUnchanged) return null;
  return {
    kind: "not-refused",
    told: "success",
    work: "lacking",
    found: "a different request with a used key gets a success, and is not executed",
    expected: "a refusal",
  };
}

/** The third sequence of such a trial has the second user with a key of their own. */
function sharedProviderKey({ group, trial }: Comparison): Finding | null {
  const [, , withOwnKey] = trial.end.expects ?? [];
  const due = (withOwnKey && cleanOf(group, withOwnKey, trial.story)?.end.changes) ?? [];
  const countIn = (changes: typeof due, site: string): number => changes.filter(({ place }) => place === site).length;
  const lost = due.find(
    ({ kind, place }) => kind === "call" && countIn(trial.end.changes, place) < countIn(due, place),
  );
  if (lost === undefined) return null;
  return {
    kind: "shared-provider-key",
    told: trial.end.responses.at(-1)?.reading === "success" ? "success" : "refusal-after-failure",
    work: "lacking",
    found: `two users send the same key, and ${lost.place} takes effect only for the first`,
    expected: "one effect at the provider for each user",
  };
}

/** The trial is planned only if the provider has replayed the call of the second request. */
function bookedWithoutCall({ group, trial }: Comparison): Finding | null {
  const once = cleanOf(group, [group.name], trial.story);
  if (
    once === undefined ||
    trial.sent[1] !== `${group.name} ${NEW_KEY}` ||
    !trial.end.responses.every(({ reading }) => reading === "success")
  )
    return null;
  const added = differencesBetween(trial.end.changes, once.end.changes, varyingIn(group, trial));
  const isLost = (one: StateDifference): boolean =>
    one.change.kind === "call" &&
    moneyIn(group, one) === "moved" &&
    added.every(({ change }) => change.place !== one.change.place);
  const lost = writesOfRequest(group).find(isLost);
  if (lost === undefined || !added.some((one) => !roleOf(group, one) && movesAmount(group, one))) return null;
  return {
    kind: "shared-provider-key",
    told: "success",
    work: "lacking",
    found: `two requests with different keys are both booked, and ${lost.change.place} takes effect only for the first`,
    expected: "one effect at the provider for each booking",
  };
}

/** Two users have each had a result for one key, and a retry of one gets an id from the result of the other. */
function resultOfOtherUser({ group, trial }: Comparison): Finding | null {
  const [first, second, retry] = trial.end.responses;
  if (keyUseIn(group, trial)?.by !== "user" || !first?.ids || !second?.ids) return null;
  const isSwapped = (again: ReadResponse | undefined, own: ReadResponse, other: ReadResponse): boolean =>
    Object.entries(again?.ids ?? {}).some(([field, id]) => id === other.ids?.[field] && id !== own.ids?.[field]);
  if (!isSwapped(retry, second, first) && !isSwapped(trial.end.repeat, first, second)) return null;
  return {
    kind: "several-results",
    told: "success-and-refusal",
    work: "equal",
    found: "a retry gets the result of another user with the same key",
    expected: "the user's own result",
  };
}

function lastingRefusal({ group, trial, clean }: Comparison, isRight: boolean): Finding | null {
  const refusal = { told: "refusal-after-failure", expected: "a success for a retry" } as const;
  if (isRight && countOf(clean, group.name, ["success"]) > 0) {
    // That is how this route says "already done".
    if (trial.end.responses.at(-1)?.status === group.restored.repeat?.status) return null;
    const found = "the work is done, but no retry is told so";
    return { ...refusal, kind: "refused-despite-effect", work: "equal", found };
  }
  return {
    ...refusal,
    kind: isRight ? "valid-request-refused" : "refused-after-partial-effect",
    work: "lacking",
    found: `the work is ${isRight ? "not" : "only half"} done, and every retry is refused`,
  };
}

/** A field counts if a plain repeat has it too: a replay may be shorter than the first response. */
function otherResults({ group, trial }: Comparison): Finding | null {
  const { name, restored } = group;
  if (restored.onceBy[name] === undefined || restored.onceBy[name] === "event") return null;
  const idsIn = (all: readonly ReadResponse[] = []) =>
    all.flatMap(({ member, ids }) => (member === name && ids ? [ids] : []));
  const [first = {}, replay = {}] = idsIn(cleanOf(group, [name, name])?.end.responses);
  const field = Object.keys(first).find(
    (one) => one in replay && new Set(idsIn(trial.end.responses).map((ids) => ids[one])).size > 1,
  );
  if (field === undefined) return null;
  return {
    kind: "several-results",
    told: "success-and-refusal",
    work: "equal",
    found: `two successes for one key differ in ${field}`,
    expected: "the same result in each success",
  };
}

/** Only where the request meets nothing but its own duplicates, because a replay may show what another request has changed. */
function otherAmount({ group, trial }: Comparison): Finding | null {
  const { name } = group;
  if (trial.sent.some((member) => member !== name)) return null;
  const [first = {}, twin = {}] = [[name], [name, name]].map(
    (sent) => cleanOf(group, sent, trial.story)?.end.responses[0]?.amounts,
  );
  const all = [...trial.end.responses, trial.end.repeat].map((one) => one?.amounts ?? {});
  const isSteady = (field: string): boolean => first[field] === twin[field];
  const field = Object.keys(first).find(
    (one) => isSteady(one) && all.some((found) => one in found && found[one] !== first[one]),
  );
  if (field === undefined) return null;
  return {
    kind: "several-results",
    told: "success-and-refusal",
    work: "equal",
    found: `a success for the same key has another value in ${field}`,
    expected: "the same result in each success",
    field,
  };
}

function serverError({ trial }: Comparison): Finding | null {
  const error = trial.end.responses.find(({ status }) => status >= 500 || status === 0);
  const mayCauseError = trial.fault || trial.end.hasLateFault || trial.kind === "order" || trial.kind === "early";
  if (mayCauseError || error === undefined) return null;
  return {
    kind: "server-error",
    told: "success-and-refusal",
    work: "equal",
    found: `a request gets ${error.status || "no response"} without a fault`,
    expected: "a success or a refusal",
  };
}
