/** Detects two different operations that the service or its provider mistakes for one. */

import { firstOfEach } from "../../core/grouped.ts";
import { crossedIn, hasNewKey, keyUseIn, NEW_KEY } from "../../model/run/key-use.ts";
import type { ReadResponse } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { formIn } from "../../model/run/route-identity.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { differencesBetween } from "../../model/run/state-changes.ts";
import type { Anomaly } from "./anomaly.ts";
import { mayRefuseInside } from "./client/reused-key.ts";
import { varyingIn } from "./differences.ts";
import { errorForUsedKey } from "./key-errors.ts";
import { mistakenKeyIn } from "./mistaken-key.ts";
import { cleanOf, isOfEachTry, playsFor, writesOfRequest } from "./right-ends.ts";
import { mayBePayment, moneyIn } from "./roles/calls.ts";
import { likenessOf } from "./roles/likeness.ts";
import { amountOfCall, movesAmount } from "./roles/quantities.ts";
import { roleOf } from "./roles/roles.ts";
import { type Comparison, candidatesFor } from "./violation.ts";

export function mixedOperationsIn(comparison: Comparison): Anomaly | null {
  if (formIn(comparison.trial)) return mistakenKeyIn(comparison, replayOfOtherRequest(comparison));
  return (
    mismatchedCall(comparison) ??
    (mayRefuseInside(comparison.group, comparison.trial) ? null : replayOfOtherRequest(comparison)) ??
    refusedNewKey(comparison) ??
    errorForUsedKey(comparison) ??
    sharedProviderKey(comparison) ??
    bookedWithoutCall(comparison) ??
    resultOfOtherOperation(comparison)
  );
}

/**
 * Whether a different request with a reused idempotency key had no effect, and got a success status with a body that
 * may be a refusal. It is false once `differentRequest` in the target file says what that response means.
 */
export function hasUnclearRefusal(group: RouteGroup, trial: RouteTrial): boolean {
  if (crossedIn(trial.kind, trial.end)) return false;
  if (group.facts.differentRequest !== "open" || !mayRefuseInside(group, trial)) return false;
  return candidatesFor(group, trial).some(replayOfOtherRequest);
}

/**
 * Detects two different provider calls under one idempotency key.
 * It reads the baseline, because a trial may end before its background job makes the call.
 */
function mismatchedCall({ group, trial }: Comparison): Anomaly | null {
  const site = playsFor(group, trial)
    .flatMap(({ end }) => end.mismatchedCalls ?? [])
    .at(0);
  if (site === undefined || keyUseIn(group, trial) || trial.end.responses.at(-1)?.reading !== "success") return null;
  return {
    kind: "shared-provider-key",
    told: "success",
    work: "lacking",
    actual: `two different calls to ${site} have one key, so the provider refuses the second`,
    expected: "a key of its own for each call",
  };
}

function replayOfOtherRequest(comparison: Comparison): Anomaly | null {
  const { group, trial } = comparison;
  const without = cleanOf(group, trial.end.expects?.[0] ?? [], trial.story);
  if (without === undefined || trial.end.responses.at(-1)?.reading !== "success") return null;
  const isUnchanged = [without.end.changes, without.end.beforeJobs ?? without.end.changes].some((expected) =>
    differencesBetween(trial.end.changes, expected, varyingIn(group, trial)).every(
      (one) => roleOf(group, one) ?? (isOfEachTry(group, one.change.place) && likenessOf(one, comparison)),
    ),
  );
  if (!isUnchanged) return null;
  return {
    kind: "not-refused",
    told: "success",
    work: "lacking",
    actual: `a different request with a ${hasNewKey(trial) ? "new" : "used"} key gets a success, and is not executed`,
    expected: hasNewKey(trial) ? "a second execution" : "a refusal",
  };
}

/**
 * Detects the refusal of a new idempotency key.
 * second-operation.ts has already ruled out legitimate reasons when it planned the trial.
 */
function refusedNewKey({ trial }: Comparison): Anomaly | null {
  const [, second, ...later] = trial.end.responses;
  if (!hasNewKey(trial) || second === undefined || later.length > 0) return null;
  const isRefused = second.reading === "refusal" && second.member.includes(" with another ");
  if (!isRefused && second.status < 500) return null;
  return {
    kind: "valid-request-refused",
    told: "refusal-after-failure",
    work: "lacking",
    actual: `a second request with a new key gets ${second.status}, as if that key were used`,
    expected: "a second execution",
  };
}

/**
 * Detects a provider call that is lost because two users send the same key.
 * The trial's third baseline, with separate keys, gives the expected calls.
 */
function sharedProviderKey({ group, trial }: Comparison): Anomaly | null {
  const [, , withOwnKey] = trial.end.expects ?? [];
  const expected = (withOwnKey && cleanOf(group, withOwnKey, trial.story)?.end.changes) ?? [];
  const countIn = (changes: typeof expected, site: string): number =>
    changes.filter(({ place }) => place === site).length;
  const lost = expected.find(
    ({ kind, place }) => kind === "call" && countIn(trial.end.changes, place) < countIn(expected, place),
  );
  if (lost === undefined) return null;
  return {
    kind: "shared-provider-key",
    told: trial.end.responses.at(-1)?.reading === "success" ? "success" : "refusal-after-failure",
    work: "lacking",
    actual: `two users send the same key, and ${lost.place} takes effect only for the first`,
    expected: "one effect at the provider for each user",
  };
}

/** Detects two operations that are both booked, although the provider deduplicated the second payment. */
function bookedWithoutCall({ group, trial }: Comparison): Anomaly | null {
  const once = cleanOf(group, [group.name], trial.story);
  if (
    once === undefined ||
    trial.sent.length !== 2 ||
    trial.sent[1] !== `${group.name} ${NEW_KEY}` ||
    !trial.end.responses.every(({ reading }) => reading === "success")
  )
    return null;
  const added = differencesBetween(trial.end.changes, once.end.changes, varyingIn(group, trial));
  const isBookedPayment = (one: StateDifference): boolean =>
    mayBePayment(group, one) && amountOfCall(group, one.change) !== undefined;
  const isLost = (one: StateDifference): boolean =>
    one.change.kind === "call" &&
    (moneyIn(group, one) === "moved" || isBookedPayment(one)) &&
    added.every(({ change }) => change.place !== one.change.place);
  const lost = writesOfRequest(group).find(isLost);
  if (lost === undefined || !added.some((one) => !roleOf(group, one) && movesAmount(group, one))) return null;
  return {
    kind: "shared-provider-key",
    told: "success",
    work: "lacking",
    actual: `two requests with different keys are both stored, and ${lost.change.place} takes effect only for the first`,
    expected: "one effect at the provider for each stored amount",
  };
}

/** Detects a retry whose response contains an id from the result of another user or another idempotency key. */
function resultOfOtherOperation({ group, trial }: Comparison): Anomaly | null {
  const { responses, repeat = [] } = trial.end;
  const isOfUsers = keyUseIn(group, trial)?.by === "user";
  if (!(isOfUsers || hasNewKey(trial)) || !hasSwappedResult([responses, repeat].flat(), isOfUsers)) return null;
  return {
    kind: "several-results",
    told: "success-and-refusal",
    work: "equal",
    actual: `a retry gets the result of ${isOfUsers ? "another user with the same key" : "a request with another key"}`,
    expected: isOfUsers ? "the user's own result" : "its own result",
  };
}

/** Whether a later response to one request has an id of the first result of another request. */
export function hasSwappedResult(responses: readonly ReadResponse[], isOfUsers = false): boolean {
  const results = responses.filter(({ ids }) => ids !== undefined);
  const firsts = firstOfEach(results, ({ member }) => member);
  const isSwapped = (again: ReadResponse, own: ReadResponse, other: ReadResponse): boolean => {
    const ids = Object.entries(again.ids ?? {});
    const hasOtherId = ids.some(([field, id]) => id === other.ids?.[field] && id !== own.ids?.[field]);
    // A replay may list the user's current objects, so the other operation's id is fine if the retry's own id appears too.
    const ownIds = Object.entries(own.ids ?? {}).flatMap(([field, id]) => (id === other.ids?.[field] ? [] : id));
    const hasOwnId = ids.some(
      ([field, id]) => ownIds.includes(id) && (id !== own.ids?.[field] || id !== other.ids?.[field]),
    );
    return hasOtherId && (isOfUsers || !hasOwnId);
  };
  return firsts.some((own) =>
    results.some((again) => again.member === own.member && firsts.some((other) => isSwapped(again, own, other))),
  );
}
