/**
 * Finds a duplicate write that is not new, although only the branch fails the trial. The branch adds a guard against
 * repeats, and that guard fails. The merge base has no guard, so it passes, but it writes at least as much too.
 */
import { NEW_KEY } from "../../model/run/key-use.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { SUM_TOLERANCE } from "../../model/run/tolerances.ts";
import { isExtra, placeOfWrong } from "../../model/run/wrong-place.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { differencesFrom, isSurplus } from "./differences.ts";
import { cleanOf, writesOnce } from "./right-ends.ts";
import { wrongPlacesOf } from "./wrong-places.ts";

/** How much each duplicate adds, by table or column. `sizeOf` defines the unit. */
type Surplus = ReadonlyMap<string, number>;

/** Both lists have the requests of one route. `wrong` is a label such as `orders: extra`. */
export function isDoubledOnBase(
  ofBranch: readonly RouteGroup[],
  ofBase: readonly RouteGroup[],
  { trial: name, wrong }: { readonly trial: string; readonly wrong: string },
): boolean {
  const place = placeOfWrong(wrong);
  const results = ofBranch.flatMap((group) =>
    [...assessmentsOf(group)].flatMap(([trial, assessment]) => {
      if (trial.end.identity?.name !== name || !wrongPlacesOf(assessment).includes(wrong)) return [];
      const base = ofBase.find((one) => one.name === group.name);
      if (base === undefined || !runsAgain(base) || runsAgain(group) || !isRepeated(group, trial)) return false;
      const now = surplusIn(group, trial, place);
      return now.size > 0 && repeatsAsMuch(base, place, now) && hasNoGuardIn(base, trial, place, [...now.keys()]);
    }),
  );
  return isExtra(wrong) && results.length > 0 && results.every(Boolean);
}

function runsAgain({ facts }: RouteGroup): boolean {
  return facts.repeat?.effect === "runs-again";
}

/** Whether the trial sends only copies of the recorded request, with any key, in the state of the test. */
function isRepeated({ name }: RouteGroup, { sent, end }: RouteTrial): boolean {
  return end.start === undefined && sent.length > 1 && sent.every((one) => [name, `${name} ${NEW_KEY}`].includes(one));
}

/** Whether a plain repeat writes all rows of `place` again, and leaves at least the surplus `now`. */
function repeatsAsMuch(base: RouteGroup, place: string, now: Surplus): boolean {
  const repeat = cleanOf(base, [base.name, base.name]);
  const before = repeat && surplusIn(base, repeat, place);
  const rows = writesOnce(base).filter((one) => one.place === place && one.kind !== "update").length;
  return [...now].every(
    ([site, size]) => (before?.get(site) ?? 0) + SUM_TOLERANCE >= Math.max(size, site === place ? rows : 0),
  );
}

/**
 * Whether each of the base's plays of this trial doubles `sites` too. One that does not shows a guard, such as a lock.
 * The base has no play of a trial that targets the new guard.
 */
function hasNoGuardIn(base: RouteGroup, { end: { identity } }: RouteTrial, place: string, sites: string[]): boolean {
  return [...assessmentsOf(base)].every(([play, assessment]) => {
    const isSame = play.end.identity?.name === identity?.name && play.end.identity?.nth === identity?.nth;
    if (!isSame || !isRepeated(base, play)) return true;
    // In a race that the base fails, a lost update can hide the second change of a column.
    const mayHide = play.fault === undefined && wrongPlacesOf(assessment).length > 0;
    const before = surplusIn(base, play, place);
    return sites.every((site) => before.has(site) || (mayHide && site !== place));
  });
}

/** Where the trial leaves more in `place` than a single request does. */
function surplusIn(group: RouteGroup, trial: RouteTrial, place: string): Surplus {
  const once = cleanOf(group, [group.name]);
  const surplus = new Map<string, number>();
  for (const one of once === undefined ? [] : differencesFrom(group, trial, once)) {
    if (one.change.place !== place || !isSurplus(one)) continue;
    const site = siteOfDifference(one);
    surplus.set(site, (surplus.get(site) ?? 0) + sizeOf(one) / (trial.sent.length - 1));
  }
  return surplus;
}

/** A row or a time counts 1. A number counts in multiples of one request's change, because tests may draw amounts. */
function sizeOf(difference: StateDifference): number {
  if (difference.side !== "other" || difference.laterBy !== undefined) return 1;
  const { change, column, actual, expected } = difference;
  return Math.abs((Number(actual) - Number(expected)) / (Number(expected) - Number(change.was?.[column] ?? 0)));
}
