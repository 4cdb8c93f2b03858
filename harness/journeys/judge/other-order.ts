/**
 * Classifies the differences that appear when a webhook arrives out of order.
 * The baselines of each request alone show which request wrote what.
 */

import {
  type Changes,
  differencesBetween,
  type StateChange,
  type StateDifference,
} from "../../model/run/state-changes.ts";
import { SUM_TOLERANCE } from "../../model/run/tolerances.ts";
import { isSurplus, varyingIn } from "./differences.ts";
import { cleanOf } from "./right-ends.ts";
import { amountOfCall, hasClearQuantity, isOtherNumber, movesAmount } from "./roles/quantities.ts";
import { isInbox, isRecord } from "./roles/roles.ts";
import type { DifferenceContext } from "./signs.ts";

/**
 * - `harm`: the late event undoes the early request, or the early one was acknowledged and did nothing.
 * - `doubtful`: a part of the work of one request is lost, or an amount is booked once more.
 * - `independent`: both do the same kind of work, as two buyers do, so the first to come may win.
 * - `plausible`: any other difference.
 */
type Meaning = "harm" | "doubtful" | "independent" | "plausible";

/** Classifies a difference caused by reordered requests. Returns undefined if the trial keeps the recorded order. */
export function meaningOfOrder(context: DifferenceContext): Meaning | undefined {
  const { group, trial, clean, difference } = context;
  if (trial.kind !== "order") return undefined;
  const [early = [], late = []] = trial.sent.map((member) => cleanOf(group, [member], trial.story)?.end.changes);
  const { place, kind } = difference.change;
  const differ = (one: Changes, other: Changes): boolean =>
    differencesBetween(one, other, varyingIn(group, trial)).some(({ change }) => change.place === place);
  const workOf = (changes: Changes): string =>
    [...new Set(changes.flatMap((one) => (isInbox(group, one.place) ? [] : `${one.kind} ${one.place}`)))].sort().join();
  const isDropped = workOf(early) === "" && !hasOwnAmount(context, early);
  if (difference.side === "other" && (isDropped || isUndone(context, early))) return "harm";
  if (isRecord(group, difference)) return "plausible";
  const arePeers = !isDropped && workOf(early) === workOf(late);
  const hasEarlyWork = differ(clean.end.changes, late);
  // Credits that add up in the recorded order must reach the same sum in the other one.
  if (addsUp(difference, [early, late])) return "doubtful";
  const isEarlyLost = !arePeers && hasEarlyWork && !differ(trial.end.changes, late);
  // The late request may rightly do nothing if both compete: of two buyers of one seat, the second always loses.
  const isLateLost = (!arePeers || hasEarlyWork) && differ(late, []) && !differ(trial.end.changes, early);
  if (isEarlyLost || (isLateLost && hasAmount(context))) return "doubtful";
  const isBooking = difference.side === "extra" || (kind === "update" && !arePeers);
  const isExtraCall = kind === "call" && difference.side === "extra" && !arePeers && differ(clean.end.changes, []);
  if (isExtraCall || (isBooking && isSurplus(difference) && movesAmount(group, difference))) return "doubtful";
  return arePeers ? "independent" : "plausible";
}

function hasAmount({ group, difference }: DifferenceContext): boolean {
  if (difference.side !== "other")
    return (
      hasClearQuantity(group, difference) ||
      (difference.change.kind === "call" && amountOfCall(group, difference.change) !== undefined)
    );
  return (
    isOtherNumber(group, difference) &&
    movesAmount(group, { ...difference, actual: difference.expected, expected: difference.actual })
  );
}

function addsUp(difference: StateDifference, alone: readonly Changes[]): boolean {
  if (difference.side !== "other" || difference.change.kind !== "update") return false;
  const { change, column, expected } = difference;
  const rows = alone.map((all) => all.find(({ place, row }) => place === change.place && row === change.row));
  const [first = NaN, second = NaN] = rows.map((one) => Number(one?.cells[column]));
  const was = Number(rows[0]?.was?.[column]);
  // Exclude columns that both requests increment by one.
  // Those may be version counters, which a stale event rightly leaves unchanged.
  return (
    Math.abs(first + second - was - Number(expected)) < SUM_TOLERANCE && [first, second].some((one) => one - was !== 1)
  );
}

/**
 * Whether the early request stores an amount in this table.
 * If so, its row may be the booking itself, and not only a receipt of the event.
 */
function hasOwnAmount({ group, difference }: DifferenceContext, early: Changes): boolean {
  return early.some(
    (change) => change.place === difference.change.place && hasClearQuantity(group, { change, side: "extra" }),
  );
}

/** Whether the late request has overwritten the expected value, which the early request sets when it runs alone. */
function isUndone({ group, trial, difference }: DifferenceContext, early: Changes): boolean {
  if (difference.side !== "other") return false;
  const { change, column, expected } = difference;
  // Inserted rows cannot be matched by id, so check whether the early request's row survives anywhere in the result.
  const isIntact = (row: StateChange): boolean =>
    trial.end.changes.some((one) => differencesBetween([one], [row], varyingIn(group, trial)).length === 0);
  return early.some(
    (one) => one.place === change.place && one.row === change.row && one.cells[column] === expected && !isIntact(one),
  );
}
