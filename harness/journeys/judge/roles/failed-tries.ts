/**
 * Recognizes extra rows that only record a failed attempt.
 * A word such as `failed` is not enough evidence: the trial must show an attempt that failed or skipped its work.
 */

import type { RouteGroup, RouteTrial } from "../../../model/run/route-group.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { isState } from "../../../model/run/usual-names.ts";
import { isExtraRow } from "../differences.ts";
import { isOfEachTry, writesOnce } from "../right-ends.ts";
import { type DifferenceContext, isDisturbed, usualRows } from "../signs.ts";
import { movesAmount } from "./quantities.ts";

const FAILED =
  /(^|[_.-])(fail(ed|ure)?|declined|cancell?ed|error(ed)?|refused|rejected|duplicated?|ignored|skipped|abandoned|void(ed)?|stale|expired)($|[_.-])/i;

/** Whether a value in the row marks it as having no effect, such as the status `failed` of a payment. */
export function saysFailed({ cells }: Pick<StateChange, "cells">): boolean {
  return Object.values(cells).some((value) => FAILED.test(value ?? ""));
}

/** Like `saysFailed`, but also accepts the values that the target file lists in `failedStates`. */
export function isMarkedFailed(group: RouteGroup, change: StateChange): boolean {
  return saysFailed(change) || hasListedState(group, change);
}

/**
 * Whether an extra row seems to record a failed attempt.
 * If no attempt can have failed, a row with an amount must say so in its status column.
 */
export function looksLikeFailedTry({ group, trial, clean, difference }: DifferenceContext): boolean {
  const { change } = difference;
  const isTry = isDisturbed(trial) || trial.sent.length > clean.sent.length;
  const isMarked = (one: StateChange): boolean => isMarkedFailed(group, one);
  if (!isTry || !isExtraRow(difference) || usualRows(group, clean, change.place).some(isMarked)) return false;
  return movesAmount(group, difference) && failedTriesIn(trial) === 0
    ? hasFailedStatus(group, change)
    : isMarked(change);
}

export function isFailedTry(context: DifferenceContext): boolean {
  const { group, trial, difference, differences } = context;
  if (!looksLikeFailedTry(context)) return false;
  const { change } = difference;
  const rows = differences.filter((one) => isExtraRow(one) && one.change.place === change.place);
  const isSkippedRepeat = isOfEachTry(group, change.place);
  if (!movesAmount(group, difference)) return isDisturbed(trial) || isSkippedRepeat || rows.length <= errorsIn(trial);
  const hasFailedCall = writesOnce(group).some((one) => one.kind === "call" && one.place === trial.fault?.place);
  return hasFailedStatus(group, change)
    ? rows.length <= failedTriesIn(trial)
    : hasFailedCall && rows.length <= errorsIn(trial);
}

function hasFailedStatus(group: RouteGroup, change: StateChange): boolean {
  const isNamed = Object.entries(change.cells).some(([column, value]) => isState(column) && FAILED.test(value ?? ""));
  return isNamed || hasListedState(group, change);
}

function hasListedState({ facts: { failedStates = [] } }: RouteGroup, { place, cells }: StateChange): boolean {
  return Object.entries(cells).some(([column, value]) => failedStates.includes(`${place}.${column}=${value}`));
}

/**
 * Returns how many attempts may rightly have failed. A refused duplicate does not count.
 * After a fault there is no limit, since a job may keep retrying.
 */
function failedTriesIn(trial: RouteTrial): number {
  const { identity } = trial.end;
  if (isDisturbed(trial)) return Infinity;
  const hasRivals = new Set(trial.sent).size > 1 || identity?.family === "limit";
  return hasRivals ? errorsIn(trial) : 0;
}

function errorsIn({ end }: RouteTrial): number {
  return end.responses.filter(({ reading }) => reading !== "success").length;
}
