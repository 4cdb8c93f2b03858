/** Finds the work that stays after a final refusal. A record of the failed attempt is no work, and neither is a reversed one. */

import { routeAt } from "../../../model/run/outbound.ts";
import type { RouteGroup, RouteTrial } from "../../../model/run/route-group.ts";
import type { Changes, StateChange, StateDifference } from "../../../model/run/state-changes.ts";
import { differencesBetween, siteOfDifference } from "../../../model/run/state-changes.ts";
import { isListedIn, varyingIn } from "../differences.ts";
import { hasSuccess, writesOfRequest, writesOnce } from "../right-ends.ts";
import { isPayment, mayBePayment } from "../roles/calls.ts";
import { amountSentBy, movesAmount, quantitiesIn } from "../roles/quantities.ts";
import { isCounted, isRecord } from "../roles/roles.ts";
import type { ClientView } from "./operation.ts";

/** Matches calls that undo a payment. The owner can list more of them in the setting `undoes`. */
const UNDOES = /refund|void|cancel|revers/i;

export function workAfterRefusal(group: RouteGroup, trial: RouteTrial): ClientView["stays"] {
  const { afterRefusal, decline, changes } = trial.end;
  const left = hasSuccess(trial) ? afterRefusal : changes;
  if (left === undefined) return undefined;
  const counts = (one: StateDifference): boolean =>
    !isListedIn(group.rules.ignore, one) && (isCounted(group, one) || !isRecord(group, one));
  const missing = differencesBetween(left, writesOnce(group), varyingIn(group, trial)).filter(counts);
  const work = writesOfRequest(group).filter(counts);
  const done = work.filter(
    (one) =>
      !missing.some(
        (other) => other.change.place === one.change.place && (one.column ?? other.column) === other.column,
      ),
  );
  const payment = differencesBetween(left, [], {}).find(
    (one) => counts(one) && isPayment(group, one) && work.some(({ change }) => change.place === one.change.place),
  );
  if (payment && !isUndone(group, left, payment.change)) return { words: `${payment.change.place} took effect` };
  const bookings = done.filter((one) => movedBy(group, one) !== undefined);
  const price = work.flatMap(({ change }) => (change.kind === "call" ? Number(amountSentBy(group, change)) : []));
  const money = bookings.find((one) => price.some((size) => [size, size / 100].includes(movedBy(group, one) ?? 0)));
  const booking = money ?? bookings[0];
  // A shop may keep the stock of an unpaid order for a while. It has no such reason to keep the money.
  if (booking)
    return {
      words: `its change of ${siteOfDifference(booking)} stays`,
      reservedIn: decline && !money ? booking.change.place : undefined,
    };
  return work.length > 0 && missing.length === 0 ? { words: "all of the work is done" } : undefined;
}

/** Whether the service has paid once, undone that payment at the provider, and refused the request for good. */
export function isTrulyReversed(group: RouteGroup, trial: RouteTrial): boolean {
  const { responses, changes } = trial.end;
  if (hasSuccess(trial) || responses.at(-1)?.signal !== "final" || group.facts.onceBy[group.name] === "event")
    return false;
  const named = writesOfRequest(group).filter((one) => isPayment(group, one));
  const payments = named.length > 0 ? named : writesOfRequest(group).filter((one) => mayBePayment(group, one));
  const isReversed = payments.length > 0 && payments.every(({ change }) => isUndone(group, changes, change));
  return isReversed && workAfterRefusal(group, trial) === undefined;
}

/** Whether the refusal would be true if this extra call undid the payment, and the owner has not said whether it does. */
export function mayUndoPayment(group: RouteGroup, trial: RouteTrial, { change, side }: StateDifference): boolean {
  if (change.kind !== "call" || side !== "extra" || trial.fault === undefined || hasSuccess(trial)) return false;
  const { dependency, route } = routeAt(change.place);
  const { undoingCalls } = group.facts;
  const ifSo = { ...group, facts: { ...group.facts, undoingCalls: { ...undoingCalls, [dependency]: [route] } } };
  return undoingCalls?.[dependency] === undefined && !isTrulyReversed(group, trial) && isTrulyReversed(ifSo, trial);
}

/** Whether each such payment has one call that undoes it: an unusual call to the same provider, with no other amount. */
function isUndone(group: RouteGroup, changes: Changes, payment: StateChange): boolean {
  const { dependency } = routeAt(payment.place);
  const undoing = changes
    .filter(({ kind, place }) => kind === "call" && routeAt(place).dependency === dependency)
    .filter(({ place }) => writesOnce(group).every((one) => one.place !== place))
    .filter(({ place }) => UNDOES.test(place) || group.facts.undoingCalls?.[dependency]?.includes(routeAt(place).route))
    .filter((call) => [undefined, amountSentBy(group, payment)].includes(amountSentBy(group, call)));
  return undoing.length > 0 && undoing.length === changes.filter(({ place }) => place === payment.place).length;
}

/** The size of the amount that a write books: a changed balance, or a new row with a debit. */
function movedBy(group: RouteGroup, write: StateDifference): number | undefined {
  if (!movesAmount(group, write)) return undefined;
  if (write.side === "other") return Math.abs(Number(write.actual) - Number(write.expected));
  return quantitiesIn(group, write.change)
    .map((column) => -Number(write.change.cells[column]))
    .find((size) => size > 0);
}
