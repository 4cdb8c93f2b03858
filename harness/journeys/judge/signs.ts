/** Predicates for the policy rules that depend on stored values and on what happened during a trial. */

import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { isNumeric, type StateChange, type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { SUM_TOLERANCE } from "../../model/run/tolerances.ts";
import { isRecorded } from "../../model/run/unrecorded.ts";
import { isExtraRow } from "./differences.ts";
import { isOnlyPlace, isSkippedByRepeat, writesOnce } from "./right-ends.ts";
import { isCacheFill } from "./roles/likeness.ts";
import { isAuditOfTry, isHigherCount } from "./roles/marks-of-tries.ts";
import { hasClearQuantity, isKnownQuantity, isOtherNumber, quantitiesIn } from "./roles/quantities.ts";
import { countsTries, promisesOnce } from "./roles/roles.ts";
import type { Comparison } from "./violation.ts";

export type DifferenceContext = Comparison & { readonly difference: StateDifference };

export function isMarkOfRetry({ group, trial, difference }: DifferenceContext): boolean {
  const hasFurtherTry = isDisturbed(trial) || new Set(trial.sent).size > 1;
  if (isExtraRow(difference)) return hasFurtherTry && isAuditOfTry(group, difference);
  if (difference.side !== "other" || difference.change.kind !== "insert") return false;
  const owner = countsTries(group, difference);
  const isUndisturbedJob = owner === "job" && !isDisturbed(trial) && !holdsKey(group, difference);
  if (owner === undefined || isUndisturbedJob) return false;
  const { change, actual, expected, laterBy } = difference;
  const isOnlyWrite = isOnlyPlace(group, change.place);
  // A real quantity can look like a retry counter, as when `seats` goes from 1 to 2, so never excuse it.
  if (owner === "request" && (isOnlyWrite || isKnownQuantity(group, siteOfDifference(difference)))) return false;
  const isCount = isHigherCount(difference);
  const isError = expected === null && actual?.startsWith("[") === true;
  const isLaterTime = laterBy !== undefined || (expected === null && actual === "<today>");
  const notesFailure = isError || (owner === "job" && isLaterTime);
  return isCount || (isDisturbed(trial) && notesFailure);
}

export function isLeftLock({ group, trial, clean, difference }: DifferenceContext): boolean {
  const { change } = difference;
  const hasTime = change.times !== undefined || Object.values(change.cells).includes("<today>");
  const expires = change.expires || (hasTime && group.facts.evidence.transient.includes(change.place));
  const isLeft = isDisturbed(trial) && isExtraRow(difference) && usualRows(group, clean, change.place).length === 0;
  return (isLeft || isRenewedClaim(group, trial, difference)) && expires && !hasClearQuantity(group, difference);
}

/**
 * Whether a late retry has only locked its idempotency key again.
 * A real second execution would also show in a permanent write.
 */
function isRenewedClaim(group: RouteGroup, trial: RouteTrial, difference: StateDifference): boolean {
  const isOfOldKey =
    ["retention", "late-repeat"].includes(trial.end.identity?.family ?? "") &&
    (isExtraRow(difference) || difference.change.kind === "update") &&
    holdsKey(group, difference);
  return isOfOldKey && writesOnce(group).some(({ expires, place }) => !expires && place !== difference.change.place);
}

/**
 * Whether a failed attempt was booked and then reversed: apart from bookkeeping, only extra rows differ,
 * and their amounts add up to zero.
 */
export function isReversed(context: DifferenceContext, isRecord: (one: StateDifference) => boolean): boolean {
  const { group, trial, clean, differences } = context;
  if (trial.end.responses.every(({ reading }) => reading === "success")) return false;
  if (context.difference.side !== "extra" || differences.some((one) => one.side !== "extra" && !isRecord(one)))
    return false;
  const effects = differences.filter((one) => !isRecord(one));
  if (!effects.includes(context.difference)) return false;
  const rows = effects.map(({ change }) => change);
  // Double-entry rows always add up to zero, so a zero sum shows a reversal only if the baseline's rows have another sum.
  return rows.some((row) =>
    quantitiesIn(group, row).some(
      (column) => addUpToZero(rows, row.place, column) && !addUpToZero(clean.end.changes, row.place, column),
    ),
  );
}

/**
 * Tells whether a fault may repeat or lose this call.
 * Without an idempotency key, a call is delivered at least once or at most once, but not exactly once.
 */
export function mayBeLostOrRepeated({ group, trial, difference }: DifferenceContext): "repeat" | "lose" | undefined {
  return isDisturbed(trial) && difference.side !== "other" ? group.facts.faultMay[difference.change.place] : undefined;
}

/**
 * Whether a write that looks like bookkeeping holds a real, wrong quantity.
 * A true log would get a row from every retry, and a true retry counter would move by one.
 */
export function isWrongQuantity({ group, trial, difference }: DifferenceContext): boolean {
  const { change, side, column = "" } = difference;
  const isGuarded = isSkippedByRepeat(group, change.place);
  // After a fault, a log may describe the work twice. Amounts inside its JSON column are not bookings.
  const isDescribed =
    trial.fault && !promisesOnce(group) && quantitiesIn(group, change).every((one) => one.includes("/"));
  const isSecondBooking = change.kind === "insert" && isGuarded && !isDescribed && !isCacheFill(group, difference);
  if (side === "extra") return isSecondBooking && hasClearQuantity(group, difference);
  if (change.expires || !isOtherNumber(group, difference)) return false;
  return writesOnce(group).some(
    (one) =>
      one.place === change.place &&
      isNumeric(one.was?.[column]) &&
      Math.abs(Number(one.cells[column]) - Number(one.was?.[column])) > 1,
  );
}

/** Whether the trial injected a fault or let a lease expire. */
export function isDisturbed({ fault, end }: RouteTrial): boolean {
  return fault !== undefined || end.hasExpired === true;
}

function holdsKey({ facts }: RouteGroup, { change }: StateDifference): boolean {
  return !isRecorded(facts, "roles") || facts.evidence.holdsKey.includes(change.place);
}

export function usualRows(group: RouteGroup, clean: RouteTrial, place: string): readonly StateChange[] {
  return [...clean.end.changes, ...writesOnce(group)].filter((one) => one.place === place);
}

function addUpToZero(changes: readonly StateChange[], place: string, column: string): boolean {
  const rows = changes.filter((row) => row.place === place);
  return Math.abs(rows.reduce((sum, { cells }) => sum + Number(cells[column]), 0)) < SUM_TOLERANCE;
}
