/** Step 1 of the judge: where the state of a trial differs from that of one clean play. */
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { differencesBetween, isNumeric, type StateDifference, type Varying } from "../../model/run/state-changes.ts";
import { isListed } from "../../model/run/writes.ts";

/** Without what `tables.ignore` names. */
export function differencesFrom(group: RouteGroup, trial: RouteTrial, clean: RouteTrial): readonly StateDifference[] {
  const { changes, isInJob, isSecondPlay } = trial.end;
  const { beforeJobs } = clean.end;
  const varying = varyingIn(group, trial);
  const mayBeEarly = beforeJobs !== undefined && !isInJob && !isSecondPlay;
  if (mayBeEarly && differencesBetween(changes, beforeJobs, varying).length === 0) return [];
  return differencesBetween(changes, clean.end.changes, varying).filter((one) => !isListedIn(group.rules.ignore, one));
}

/** What another route makes vary is masked only in the trials that have a request of that route. */
export function varyingIn({ facts }: RouteGroup, { sent }: RouteTrial): Varying {
  const routes = sent.map((member) => facts.requests?.[member]?.route ?? "");
  return Object.assign({}, facts.varying, ...routes.map((route) => facts.varyingWith?.[route]));
}

export function isListedIn(names: readonly string[], { change, column }: StateDifference): boolean {
  return isListed(names, { table: change.place, ...(column !== undefined && { column }) });
}

/** A row or a call too many, or a number or a time that has moved further than it should. */
export function isSurplus(difference: StateDifference): boolean {
  if (difference.side !== "other") return difference.side === "extra";
  const { change, column, actual, expected, laterBy } = difference;
  if (laterBy !== undefined) return laterBy > 0;
  const was = Number(change.was?.[column] ?? 0);
  return isNumeric(actual) && isNumeric(expected) && Math.abs(Number(actual) - was) > Math.abs(Number(expected) - was);
}

export function isExtraRow({ side, change }: StateDifference): boolean {
  return side === "extra" && change.kind === "insert";
}
