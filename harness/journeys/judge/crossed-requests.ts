/**
 * Judges a trial in which two different requests share a key while the first one is unfinished. No client may get the
 * response or the values of the other request.
 *
 * After an error or an expired lease, the key may pass to the second request. Both may then take effect, and either
 * retry may be refused. The same holds for two routes. Only another payload in flight must end as one request does.
 */

import { crossedIn, keyUseIn } from "../../model/run/key-use.ts";
import type { ReadResponse } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import type { Anomaly } from "./anomaly.ts";
import { differencesFrom } from "./differences.ts";
import { hasSwappedResult } from "./mixed-operations.ts";
import { weightOf } from "./policy.ts";
import { cleanOf } from "./right-ends.ts";
import { isDisturbed } from "./signs.ts";
import { type Comparison, compared } from "./violation.ts";

const FOREIGN_RESPONSE: Anomaly = {
  kind: "foreign-response",
  told: "success-and-refusal",
  work: "equal",
  actual: "a client gets the response of a different request with the same key",
  expected: "its own result, or a refusal",
  isHeadline: true,
};

/** Compares the trial with the baseline of each request that has succeeded. All of these comparisons must hold. */
export function crossedComparisons(group: RouteGroup, trial: RouteTrial): readonly Comparison[] {
  const members = membersOf(trial);
  const winners = members.filter((member) => successesOf(trial, member).length > 0);
  return (winners.length > 0 ? winners : members.slice(0, 1)).flatMap((member) => {
    const [clean, theirs] = [member, otherThan(member, trial)].map((one) => cleanOf(group, [one], trial.story));
    if (clean === undefined || theirs === undefined) return [];
    const comparison = compared(group, trial, clean, true);
    if (!mayBothRun(group, trial)) return comparison;
    return { ...comparison, differences: winners.length > 0 ? foreignValues(comparison, member, theirs) : [] };
  });
}

export function mayBothRun(group: RouteGroup, trial: RouteTrial): boolean {
  return isDisturbed(trial) || keyUseIn(group, trial)?.by === "route";
}

export function foreignResponseIn(comparison: Comparison): Anomaly | null {
  const { group, trial } = comparison;
  // Two routes may rightly show the same object, so only their ids can tell their responses apart.
  const isOneRoute = keyUseIn(group, trial)?.by !== "route";
  const isForeign =
    hasSwappedResult(responsesOf(trial)) ||
    (isOneRoute && (sharesNewRow(comparison) || membersOf(trial).some((one) => echoesOther(comparison, one))));
  return isForeign ? FOREIGN_RESPONSE : null;
}

/** Keeps the differences in which the state is that of the other request, and has no room for this one. */
function foreignValues(comparison: Comparison, member: string, theirs: RouteTrial): readonly StateDifference[] {
  const { group, trial, clean, differences } = comparison;
  const other = otherThan(member, trial);
  const ofOther = differencesFrom(group, theirs, clean).map(labelOf);
  const isForeign = ({ side, change }: StateDifference): boolean => {
    if (side === "extra" || hasMoreRows(comparison, change.place)) return false;
    if (side === "missing") return successesOf(trial, member)[0]?.wording === usualOf(comparison, other)?.wording;
    // Of two successes, the later one may overwrite a row.
    return change.kind === "call" || successesOf(trial, other).length === 0;
  };
  return differences.filter(
    (one) => ofOther.includes(labelOf(one)) && isForeign(one) && weightOf(one, comparison).level === "failure",
  );
}

/** Whether both requests have made a row, and both clients got the id of the same one. */
function sharesNewRow(comparison: Comparison): boolean {
  const { group, trial } = comparison;
  const [first, second] = membersOf(trial).map((member) => successesOf(trial, member)[0]?.ids);
  const { field = "", idIn } = group.facts.results[0] ?? {};
  const isShared = first?.[field] !== undefined && first[field] === second?.[field];
  return isShared && idIn !== undefined && hasMoreRows(comparison, idIn);
}

/** Whether a success has an amount or a text that only the other request gets when it runs alone. */
function echoesOther(comparison: Comparison, member: string): boolean {
  const shownIn = (one?: ReadResponse): Record<string, string | undefined> => ({ ...one?.amounts, "": one?.wording });
  const ours = shownIn(usualOf(comparison, member));
  const theirs = shownIn(usualOf(comparison, otherThan(member, comparison.trial)));
  return successesOf(comparison.trial, member).some((one) =>
    Object.entries(shownIn(one)).some(([field, value]) => value === theirs[field] && value !== ours[field]),
  );
}

/** The response to the request alone. The route's first baseline is too old: its wording may include a trace id. */
function usualOf({ group, trial }: Comparison, member: string): ReadResponse | undefined {
  const members = membersOf(trial);
  return cleanOf(group, member === members[0] ? members : [member], trial.story)?.end.responses[0];
}

function hasMoreRows({ trial, clean }: Comparison, place: string): boolean {
  const countIn = ({ end }: RouteTrial): number => end.changes.filter((one) => one.place === place).length;
  return countIn(trial) > countIn(clean);
}

function labelOf(difference: StateDifference): string {
  return `${siteOfDifference(difference)} ${difference.side === "other" ? difference.actual : difference.side}`;
}

function successesOf(trial: RouteTrial, member: string): readonly ReadResponse[] {
  return responsesOf(trial).filter((one) => one.member === member && one.reading === "success" && one.status < 400);
}

function responsesOf({ end: { responses, repeat, otherRepeats = [] } }: RouteTrial): readonly ReadResponse[] {
  return [responses, repeat ?? [], otherRepeats].flat();
}

function membersOf({ kind, end }: RouteTrial): readonly string[] {
  return crossedIn(kind, end) ?? [];
}

function otherThan(member: string, trial: RouteTrial): string {
  return membersOf(trial).find((one) => one !== member) ?? member;
}
