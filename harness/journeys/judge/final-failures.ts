/**
 * Judges trials with a permanent failure: a declined payment, or a job that gives up. These may rightly differ from
 * every baseline, so only three things are wrong: a success without the work, an extra call, and a number that each
 * retry changes again.
 */

import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import {
  differencesBetween,
  type StateChange,
  type StateDifference,
  siteOfDifference,
} from "../../model/run/state-changes.ts";
import { isTrulyReversed, mayUndoPayment } from "./client/refused-work.ts";
import { isListedIn, varyingIn } from "./differences.ts";
import { cleanOf, hasSuccess, writesOfRequest } from "./right-ends.ts";
import { isOtherNumber } from "./roles/quantities.ts";
import { roleOf } from "./roles/roles.ts";
import { type Comparison, compared } from "./violation.ts";

const CONFLICT = 409;

/**
 * Returns the comparison with only the differences that matter after a permanent failure.
 * Undefined if the normal rules apply.
 */
export function afterFinalFailure(group: RouteGroup, trial: RouteTrial): Comparison | undefined {
  const { form, place } = trial.fault ?? {};
  const isFinal = form === "decline" || form === "outage";
  const clean = trial.fault && (isFinal || !hasSuccess(trial)) && cleanOf(group, [group.name], trial.story);
  if (!clean) return undefined;
  const whole = compared(group, trial, clean, true);
  const open = whole.differences.filter((one) => mayUndoPayment(group, trial, one));
  if (open.length > 0 || isTrulyReversed(group, trial))
    return { ...whole, differences: [...open, ...whole.differences.filter((one) => isMovedBalance(group, one))] };
  if (!isFinal) return undefined;
  const callsIn = (all: readonly StateChange[]): number => all.filter((one) => one.place === place).length;
  const surplus = callsIn(trial.end.changes) - callsIn(clean.end.changes);
  if (form === "decline")
    return surplus < 0 && isDeclineHandled(whole) ? { ...whole, differences: movedByRetries(whole) } : undefined;
  const mustRunOnRetry = trial.end.isStrict && trial.end.deadJob?.isTold === false;
  const isWrong = surplus > 0 || (surplus < 0 && mustRunOnRetry);
  return { ...whole, differences: whole.differences.filter(({ change }) => isWrong && change.place === place) };
}

function isDeclineHandled({ group, trial, differences }: Comparison): boolean {
  const [first, ...retries] = trial.end.responses;
  const isBlocked = retries.every(({ status, reading }) => status === CONFLICT && reading === "unknown");
  if (isBlocked && first?.status !== CONFLICT) return false;
  if (!hasSuccess(trial) || trial.end.decline?.isTold) return true;
  // A success response may mean only "accepted", provided that the stored state records the declined payment.
  return first?.reading !== "refusal" && differences.some((one) => !roleOf(group, one) && showsDecline(one));
}

/**
 * Whether the difference shows that the service noticed a declined payment.
 * A missing provider id does not, because it is also missing if the decline was overlooked.
 */
function showsDecline(difference: StateDifference): boolean {
  if (difference.side !== "other") return difference.change.kind !== "call";
  const { actual, expected } = difference;
  return actual === null ? expected === "<today>" : !/^(\[|<new id>)/.test(expected ?? "");
}

/** Finds numbers that retries change again after a declined payment, such as stock that is released on every retry. */
function movedByRetries({ group, trial }: Comparison): readonly StateDifference[] {
  const { decline, changes, responses } = trial.end;
  if (decline === undefined || responses[0]?.reading !== "refusal") return [];
  const sites = writesOfRequest(group).map(siteOfDifference);
  const counts = (one: StateDifference): boolean =>
    sites.includes(siteOfDifference(one)) && !isListedIn(group.rules.ignore, one);
  // A return to the original value is fine, because a background job may release what the first attempt reserved.
  const isUndone = (one: StateDifference): boolean =>
    one.side === "other" && one.actual === one.change.was?.[one.column];
  return differencesBetween(changes, decline.changes, varyingIn(group, trial)).filter(
    (one) => isOtherNumber(group, one) && counts(one) && !isUndone(one),
  );
}

/** Whether a balance differs both from the baseline and from its value before the request. */
function isMovedBalance(group: RouteGroup, difference: StateDifference): boolean {
  if (difference.side !== "other" || difference.change.kind !== "update") return false;
  return isOtherNumber(group, difference) && difference.actual !== difference.change.was?.[difference.column];
}
