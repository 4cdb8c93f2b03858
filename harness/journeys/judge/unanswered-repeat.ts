/** Finds the harm of a repeat that runs again, if the owner has not said whether it may. */

import type { RouteGroup } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { isExtraRow, isListedIn } from "./differences.ts";
import { writesOfRepeat } from "./right-ends.ts";
import { doubtAboutCall } from "./roles/calls.ts";
import { mayCountUnits, movesAmount } from "./roles/quantities.ts";
import { byHarm } from "./roles/rank.ts";
import { isRecord, promisesOnce } from "./roles/roles.ts";
import { mainDifference } from "./roles/shown-difference.ts";

export function unansweredRepeat(group: RouteGroup): StateDifference | undefined {
  const { facts } = group;
  if (!isUnanswered(group)) return undefined;
  const again = effectsOfRepeat(group);
  const isCallOrBalance = (one: StateDifference) =>
    one.change.kind === "call" || (one.side === "other" && movesAmount(group, one));
  const isSentTwiceInUse = (one: StateDifference) =>
    facts.isScheduled ||
    facts.findsOwnWork ||
    facts.isOnlyAtHook ||
    facts.unusedKey ||
    (facts.hasFormToken && isExtraRow(one));
  const worst =
    again.find(isCallOrBalance) ??
    again.find((one) => movesAmount(group, one) || isSentTwiceInUse(one)) ??
    again.find(removesRow) ??
    again.find((one) => mayCountUnits(group, one)) ??
    again.find((one) => isExtraRow(one) && one.change.place === facts.uniqueRow?.place);
  return worst && mainDifference(worst, again);
}

export function isUnanswered(group: RouteGroup): boolean {
  return group.facts.repeat?.effect === "runs-again" && !promisesOnce(group) && !group.facts.answer;
}

/** What a clean repeat writes besides bookkeeping, the most harmful first. */
export function effectsOfRepeat(group: RouteGroup): readonly StateDifference[] {
  return byHarm(group, writesOfRepeat(group)).filter(
    (one) => !isListedIn(group.rules.ignore, one) && !isRecord(group, one) && !doubtAboutCall(group, one),
  );
}

/** Whether the repeated request deletes an additional row, or the row that the first request inserted. */
function removesRow({ side, change: { kind, expires } }: StateDifference): boolean {
  return !expires && (kind === "delete" ? side === "extra" : kind === "insert" && side === "missing");
}
