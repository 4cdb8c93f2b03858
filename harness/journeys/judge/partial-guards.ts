/**
 * Finds a duplicate write that is not new, although only the branch fails the trial. The branch adds a guard against
 * repeats, and that guard fails. The merge base has no guard, so it passes, but it writes at least as much too.
 */
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { isExtra, placeOfWrong } from "../../model/run/wrong-place.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { differencesFrom, isSurplus } from "./differences.ts";
import { cleanOf } from "./right-ends.ts";
import { wrongPlacesOf } from "./wrong-places.ts";

/** How much each duplicate adds, by table or column. `sizeOf` defines the unit. */
type Surplus = ReadonlyMap<string, number>;

/** Absorbs the error of binary fractions. */
const ROUNDING = 1e-6;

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
      const [now, plays] = [surplusIn(group, trial, place), playsOf(base, trial, place)];
      // One play that the base ends with a single write proves a guard, such as a lock.
      return now.size > 0 && plays.length > 0 && plays.every((play) => doublesAsMuch(base, play, place, now));
    }),
  );
  return isExtra(wrong) && results.length > 0 && results.every(Boolean);
}

function runsAgain({ facts }: RouteGroup): boolean {
  return facts.repeat?.effect === "runs-again";
}

/** Whether the trial sends only the recorded request, more than once, in the state of the test. */
function isRepeated({ name }: RouteGroup, { sent, end }: RouteTrial): boolean {
  return end.start === undefined && sent.length > 1 && sent.every((one) => one === name);
}

/**
 * The base's plays of the same trial. Leaves out those with a lost update, which hides the second write. If none is
 * left, or the trial targets the new guard, use the base's plain repeat.
 */
function playsOf(base: RouteGroup, { end: { identity } }: RouteTrial, place: string): readonly RouteTrial[] {
  const same = [...assessmentsOf(base)].flatMap(([play, assessment]) => {
    const isSame = play.end.identity?.name === identity?.name && play.end.identity?.nth === identity?.nth;
    const hasLostUpdate = assessment.differences.some(
      ({ level, difference: one }) =>
        level === "failure" && one.change.place === place && one.column && !isSurplus(one),
    );
    return isSame && isRepeated(base, play) && !hasLostUpdate ? play : [];
  });
  return same.length > 0 ? same : base.trials.filter((one) => one.kind === "clean" && isRepeated(base, one));
}

/** Whether the play repeats all rows that one request writes to `place`, and has at least the surplus `now`. */
function doublesAsMuch(base: RouteGroup, play: RouteTrial, place: string, now: Surplus): boolean {
  const before = surplusIn(base, play, place);
  const rows = cleanOf(base, [base.name])?.end.changes.filter((one) => one.place === place && one.kind !== "update");
  return [...now].every(
    ([site, size]) => (before.get(site) ?? 0) + ROUNDING >= Math.max(size, site === place ? (rows?.length ?? 0) : 0),
  );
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
