/** Predicates for the policy rules about calls to providers that do not support idempotency keys. */

import { routeAt } from "../../model/run/outbound.ts";
import { differencesBetween } from "../../model/run/state-changes.ts";
import { isRecorded } from "../../model/run/unrecorded.ts";
import { varyingIn } from "./differences.ts";
import { hasSuccess, writesOfRepeat } from "./right-ends.ts";
import { mayBePayment, moneyIn } from "./roles/calls.ts";
import { type DifferenceContext, isDisturbed, mayBeLostOrRepeated } from "./signs.ts";
import { isUnanswered } from "./unanswered-repeat.ts";

/**
 * Whether an extra call comes from a lease holder that was paused just before it.
 * No lease check can be atomic with the call, so each pause excuses one duplicate.
 */
export function isCallOfPausedOwner({ group, trial, difference, differences }: DifferenceContext): boolean {
  const { place } = difference.change;
  if (difference.side !== "extra" || group.facts.keylessCalls[place] === undefined) return false;
  const extra = differences.filter(({ side, change }) => side === "extra" && change.place === place);
  return extra.length <= (trial.end.callsAfterPause ?? []).filter((site) => site === place).length;
}

/** Whether only the owner can say if a fault may repeat or lose this call. */
export function isCallInDoubt(context: DifferenceContext): boolean {
  return repeatsGuessedCall(context) || mayMoveMoney(context) || repeatsConfirmedCall(context) || isLostCall(context);
}

/**
 * Whether a fault has repeated a call to a mock that `init` guessed. A POST may only read, or set the same total again.
 * If a plain repeat makes that call too, the question about the route comes first.
 */
function repeatsGuessedCall(context: DifferenceContext): boolean {
  const { group, trial, difference } = context;
  const { place } = difference.change;
  if (!group.facts.keylessCalls[place]?.isGuessed || !isDisturbed(trial)) return false;
  const isOfRepeat = isUnanswered(group) && writesOfRepeat(group).some(({ change }) => change.place === place);
  return !isOfRepeat && copiesIn(context).includes(difference);
}

/** Whether a fault has led to more copies of calls than it left in doubt, as when a retried job mails everyone again. */
function repeatsConfirmedCall(context: DifferenceContext): boolean {
  const { group, trial, difference } = context;
  const { callsInDoubt, hasExpired } = trial.end;
  const { place } = difference.change;
  if (callsInDoubt === undefined || hasExpired || mayBeLostOrRepeated(context) !== "repeat") return false;
  if (group.facts.repeatable?.includes(routeAt(place).dependency)) return false;
  const copies = copiesIn(context);
  return copies.includes(difference) && copies.length > callsInDoubt.filter((one) => one === place).length;
}

/** The extra calls to this route of the dependency that equal a call of the baseline. */
function copiesIn({ group, trial, clean, difference, differences }: DifferenceContext) {
  return differences.filter(
    ({ side, change }) =>
      side === "extra" &&
      change.place === difference.change.place &&
      clean.end.changes.some((one) => differencesBetween([change], [one], varyingIn(group, trial)).length === 0),
  );
}

/**
 * Whether a call that may be repeated is missing. Such a call may be best-effort, so only the owner can judge that.
 * False if the call's failure made the request fail with a 5xx and no retry succeeded.
 */
function isLostCall(context: DifferenceContext): boolean {
  const { trial, difference } = context;
  const isFailed = trial.fault?.id === "call-failed" && trial.fault.place === difference.change.place;
  const failsRequest = isFailed && !hasSuccess(trial) && (trial.end.responses[0]?.status ?? 0) >= 500;
  return difference.side === "missing" && mayBeLostOrRepeated(context) === "repeat" && !failsRequest;
}

/** Whether a fault has duplicated a payment. Declaring `ignoresKeys` for the provider is not enough to allow that. */
export function isSecondCharge(context: DifferenceContext): boolean {
  const { group, difference, clean } = context;
  const isSecond =
    difference.side === "extra" && clean.end.changes.some(({ place }) => place === difference.change.place);
  return isSecond && isTolerated(context) && !isAnswered(context) && moneyIn(group, difference) === "moved";
}

/**
 * Whether a lost or repeated call may move money. A capture needs no amount, so only a message without one is clear.
 * `atMostOnce` clears any other call, except a payment and the loss of a call that may be one.
 */
function mayMoveMoney(context: DifferenceContext): boolean {
  const { group, difference } = context;
  if (!isTolerated(context)) return false;
  const money = moneyIn(group, difference);
  if (money === "moved") return true;
  if (isAnswered(context)) return difference.side === "missing" && mayBePayment(group, difference);
  return (
    money === "named" ||
    (isRecorded(group.facts, "messages") && !group.facts.evidence.messages.includes(difference.change.place))
  );
}

/** Whether the target file allows a fault to repeat or lose this call. */
function isTolerated(context: DifferenceContext): boolean {
  const { change, side } = context.difference;
  const isKeyless = context.group.facts.keylessCalls[change.place] !== undefined;
  return isKeyless && mayBeLostOrRepeated(context) === (side === "extra" ? "repeat" : "lose");
}

function isAnswered({ group, difference }: DifferenceContext): boolean {
  return group.facts.keylessCalls[difference.change.place]?.atMostOnce !== undefined;
}
