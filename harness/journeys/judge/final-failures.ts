/**
 * A decline, or a job that gives up, may rightly end as no clean sequence does. Such a trial is judged only by what is
 * wrong after any failure: a success without the work, a call too many, and a number that a retry moves again.
 */

import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import {
  differencesBetween,
  type StateChange,
  type StateDifference,
  siteOfDifference,
} from "../../model/run/state-changes.ts";
import { isListedIn, varyingIn } from "./differences.ts";
import { cleanOf, hasSuccess, writesOfRequest } from "./right-ends.ts";
import { isOtherNumber } from "./roles/quantities.ts";
import { roleOf } from "./roles/roles.ts";
import { type Comparison, compared } from "./violation.ts";

const CONFLICT = 409;

/** Only with the differences that count. Undefined: the trial must equal a clean sequence, as any other. */
export function afterFinalFailure(group: RouteGroup, trial: RouteTrial): Comparison | undefined {
  const { form, place } = trial.fault ?? {};
  const clean = (form === "decline" || form === "outage") && cleanOf(group, [group.name], trial.story);
  if (!clean) return undefined;
  const whole = compared(group, trial, clean, true);
  const callsIn = (all: readonly StateChange[]): number => all.filter((one) => one.place === place).length;
  const surplus = callsIn(trial.end.changes) - callsIn(clean.end.changes);
  if (form === "decline")
    return surplus < 0 && isDeclineHandled(whole) ? { ...whole, differences: movedByRetries(whole) } : undefined;
  const isOwed = trial.end.isStrict && trial.end.deadJob?.isTold === false;
  const isWrong = surplus > 0 || (surplus < 0 && isOwed);
  return { ...whole, differences: whole.differences.filter(({ change }) => isWrong && change.place === place) };
}

function isDeclineHandled({ group, trial, differences }: Comparison): boolean {
  const [first, ...retries] = trial.end.responses;
  const isBlocked = retries.every(({ status, reading }) => status === CONFLICT && reading === "unknown");
  if (isBlocked && first?.status !== CONFLICT) return false;
  if (!hasSuccess(trial) || trial.end.decline?.isTold) return true;
  // A success may only mean "accepted", if the stored state has the decline.
  return first?.reading !== "refusal" && differences.some((one) => !roleOf(group, one) && showsDecline(one));
}

/** A service that overlooks a decline lacks only what it copies from the provider's response, such as an id. */
function showsDecline(difference: StateDifference): boolean {
  if (difference.side !== "other") return difference.change.kind !== "call";
  const { actual, expected } = difference;
  return actual === null ? expected === "<today>" : !/^(\[|<new id>)/.test(expected ?? "");
}

/** Such as a stock that each retry gives back. */
function movedByRetries({ group, trial }: Comparison): readonly StateDifference[] {
  const { decline, changes, responses } = trial.end;
  if (decline === undefined || responses[0]?.reading !== "refusal") return [];
  const sites = writesOfRequest(group).map(siteOfDifference);
  const counts = (one: StateDifference): boolean =>
    sites.includes(siteOfDifference(one)) && !isListedIn(group.rules.ignore, one);
  // A job may give back what the first try has reserved.
  const isUndone = (one: StateDifference): boolean =>
    one.side === "other" && one.actual === one.change.was?.[one.column];
  return differencesBetween(changes, decline.changes, varyingIn(group, trial)).filter(
    (one) => isOtherNumber(group, one) && counts(one) && !isUndone(one),
  );
}
