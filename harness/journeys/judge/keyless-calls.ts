/** Predicates for the policy rules about calls to providers that do not support idempotency keys. */

import { routeAt } from "../../model/run/outbound.ts";
import { differencesBetween } from "../../model/run/state-changes.ts";
import { varyingIn } from "./differences.ts";
import { mayBePayment, moneyIn } from "./roles/calls.ts";
import { type DifferenceContext, mayBeLostOrRepeated } from "./signs.ts";

/**
 * Whether an extra call comes from a lease holder that was paused just before it.
 * No lease check can be atomic with the call, so each pause excuses one duplicate.
 */
export function isCallOfPausedOwner({ group, trial, difference, differences }: DifferenceContext): boolean {
  const { place } = difference.change;
  if (difference.side !== "extra" || group.facts.keylessCalls?.[place] === undefined) return false;
  const extra = differences.filter(({ side, change }) => side === "extra" && change.place === place);
  return extra.length <= (trial.end.callsAfterPause ?? []).filter((site) => site === place).length;
}

/** Whether a fault has led to more copies of calls than it left in doubt, as when a retried job mails everyone again. */
export function repeatsConfirmedCall(context: DifferenceContext): boolean {
  const { group, trial, clean, difference, differences } = context;
  const { callsInDoubt, hasExpired } = trial.end;
  const { place } = difference.change;
  if (callsInDoubt === undefined || hasExpired || mayBeLostOrRepeated(context) !== "repeat") return false;
  if (group.facts.repeatable?.includes(routeAt(place).dependency)) return false;
  const copies = differences.filter(
    ({ side, change }) =>
      side === "extra" &&
      change.place === place &&
      clean.end.changes.some((one) => differencesBetween([change], [one], varyingIn(group, trial)).length === 0),
  );
  return copies.includes(difference) && copies.length > callsInDoubt.filter((one) => one === place).length;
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
export function mayMoveMoney(context: DifferenceContext): boolean {
  const { group, difference } = context;
  if (!isTolerated(context)) return false;
  const money = moneyIn(group, difference);
  if (money === "moved") return true;
  if (isAnswered(context)) return difference.side === "missing" && mayBePayment(group, difference);
  return money === "named" || group.facts.evidence?.messages?.includes(difference.change.place) === false;
}

/**
 * Whether the target file allows a fault to repeat or lose this call.
 * False for histories of earlier releases, which never confirmed such trials.
 */
function isTolerated(context: DifferenceContext): boolean {
  const { change, side } = context.difference;
  const isKeyless = context.group.facts.keylessCalls?.[change.place] !== undefined;
  return isKeyless && mayBeLostOrRepeated(context) === (side === "extra" ? "repeat" : "lose");
}

function isAnswered({ group, difference }: DifferenceContext): boolean {
  return group.facts.keylessCalls?.[difference.change.place]?.atMostOnce !== undefined;
}
