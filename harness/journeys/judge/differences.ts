/** Step 1 of the judge: finds where the final state of a trial differs from that of a fault-free baseline. */
import { batchOf } from "../../model/run/batch.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { differencesBetween, isNumeric, type StateDifference, type Varying } from "../../model/run/state-changes.ts";
import { isListed } from "../../model/run/writes.ts";
import { withRowsOfBaseline } from "./pool-rows.ts";

/** Lists the differences between a trial and a baseline, except in the tables and columns that `tables.ignore` names. */
export function differencesFrom(group: RouteGroup, trial: RouteTrial, clean: RouteTrial): readonly StateDifference[] {
  const { isInJob, isSecondPlay } = trial.end;
  const { beforeJobs } = clean.end;
  const { changes, copies } = withRowsOfBaseline(group, trial, clean);
  const varying = { ...copies, ...varyingIn(group, trial) };
  // Only its job may tell the items of a batch apart.
  const mayBeEarly = beforeJobs !== undefined && !isInJob && !isSecondPlay && !batchOf(trial);
  if (mayBeEarly && differencesBetween(changes, beforeJobs, varying).length === 0) return [];
  return differencesBetween(changes, clean.end.changes, varying).filter((one) => !isListedIn(group.rules.ignore, one));
}

/**
 * Returns the nondeterministic columns to ignore in a trial.
 * Those caused by another route are ignored only if the trial calls that route.
 */
export function varyingIn({ facts }: RouteGroup, trial: RouteTrial): Varying {
  const routes = trial.sent.map((member) => facts.requests[member]?.route ?? "");
  return Object.assign(
    {},
    facts.varying,
    ...routes.map((route) => facts.varyingWith?.[route]),
    batchOf(trial)?.varying,
  );
}

export function isListedIn(names: readonly string[], { change, column }: StateDifference): boolean {
  return isListed(names, { table: change.place, ...(column !== undefined && { column }) });
}

/** Whether the difference is an extra row or call, or a number or timestamp that has moved further than expected. */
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
