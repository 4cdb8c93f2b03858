/**
 * Finds a duplicate write that is not new, although only the branch fails the trial. The branch adds a guard against
 * repeats, and that guard fails. The merge base has no guard, so it passes, but a repeat ends there in the same way.
 */
import { grouped } from "../../core/grouped.ts";
import { NEW_KEY } from "../../model/run/key-use.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { isNumeric, type StateChange, type StateDifference } from "../../model/run/state-changes.ts";
import { isExtra, placeOfWrong } from "../../model/run/wrong-place.ts";
import { failingIn } from "./assessment.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { differencesFrom, isSurplus } from "./differences.ts";
import { cleanOf, writesOnce } from "./right-ends.ts";
import { rolesIn } from "./route-roles.ts";
import { wrongPlacesOf } from "./wrong-places.ts";

/** Sizes are compared to this many decimals, which removes the error of binary fractions. */
const SIZE_DECIMALS = 6;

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
      const now = differencesIn(group, trial, place);
      // Two requests that both count may fail for another reason than their second row, such as a stale total.
      const isOfRepeat = failingIn(assessment).every((one) => one.change.place !== place || isAmong(now, one));
      return isOfRepeat && endsAsOnBase(base, group, trial, place) && hasNoGuardIn(base, trial, place, now);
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

/**
 * Whether the trial ends as a repeat can end on the base, in `place` and in all else that the base writes. Less is not
 * enough: a transfer that doubles only its debit loses money.
 */
function endsAsOnBase(base: RouteGroup, group: RouteGroup, trial: RouteTrial, place: string): boolean {
  const logs = rolesIn(group).map(({ name }) => name);
  const places = [place, ...writesOnce(base).flatMap((one) => (logs.includes(one.place) ? [] : one.place))];
  const plays = base.trials.filter(
    (play) =>
      isRepeated(base, play) &&
      play.sent.length <= trial.sent.length &&
      (play.fault === undefined || trial.fault !== undefined),
  );
  const isAlike = (play: RouteTrial, repeats: number, at: string): boolean => {
    const [before, now] = [differencesIn(base, play, at), differencesIn(group, trial, at)];
    const columns = copiedColumnsOf(rowsIn(base, at), before);
    return (
      now.every((one) => isAmong(before, one)) &&
      patternOf(now, rowsIn(group, at), columns, repeats) === patternOf(before, rowsIn(base, at), columns, 1)
    );
  };
  return plays.some((play) =>
    trial.sent.some((_, repeats) => repeats > 0 && places.every((at) => isAlike(play, repeats, at))),
  );
}

function isAmong(all: readonly StateDifference[], { side, column }: StateDifference): boolean {
  return all.some((one) => one.side === side && one.column === column);
}

/** The columns in which each extra row equals one of `rows`. A running total is not among them. */
function copiedColumnsOf(rows: readonly StateChange[], differences: readonly StateDifference[]): string[] {
  const extra = differences.filter(({ side }) => side === "extra");
  return [...new Set(rows.flatMap(({ cells }) => Object.keys(cells)))].filter((column) =>
    extra.every(({ change }) => rows.some(({ cells }) => cells[column] === change.cells[column])),
  );
}

/**
 * Describes what each of the `repeats` adds. Tests may draw their data, so a row is named after the one of `rows` that it
 * copies in `columns`, and an amount counts in multiples of one request's change.
 */
function patternOf(
  differences: readonly StateDifference[],
  rows: readonly StateChange[],
  columns: readonly string[],
  repeats: number,
): string {
  const sized = (what: string, size: number): string => `${what} ${(size / repeats).toFixed(SIZE_DECIMALS)}`;
  const copies = grouped(
    differences.filter(({ side }) => side !== "other"),
    ({ side, change }) => {
      const at = rows.findIndex(({ cells }) => columns.every((column) => cells[column] === change.cells[column]));
      return `${side} ${at < 0 ? JSON.stringify(change.cells) : `${at} of ${rows.length}`}`;
    },
  );
  const amounts = differences.flatMap((one) => {
    if (one.side !== "other" || !isNumeric(one.actual) || !isNumeric(one.expected)) return [];
    const step = Number(one.expected) - Number(one.change.was?.[one.column] ?? 0);
    return sized(one.column, (Number(one.actual) - Number(one.expected)) / (step || 1));
  });
  return [...[...copies].map(([what, { length }]) => sized(what, length)), ...amounts].sort().join("\n");
}

/**
 * Whether each of the base's plays of this trial has the surplus of `now` too. One that does not shows a guard, such as
 * a lock. The base has no play of a trial that targets the new guard.
 */
function hasNoGuardIn(
  base: RouteGroup,
  { end: { identity } }: RouteTrial,
  place: string,
  now: readonly StateDifference[],
): boolean {
  return [...assessmentsOf(base)].every(([play, assessment]) => {
    const isSame = play.end.identity?.name === identity?.name && play.end.identity?.nth === identity?.nth;
    if (!isSame || !isRepeated(base, play)) return true;
    // If the base accepts each request of a race and fails it, a lost update can hide the second change of a column.
    const acceptsAll = play.end.responses.every(({ reading }) => reading === "success");
    const mayHide = play.fault === undefined && acceptsAll && wrongPlacesOf(assessment).length > 0;
    const before = differencesIn(base, play, place).filter(isSurplus);
    return now.filter(isSurplus).every((one) => isAmong(before, one) || (mayHide && one.side === "other"));
  });
}

/** Where the trial leaves `place` different from a single request. */
function differencesIn(group: RouteGroup, trial: RouteTrial, place: string): readonly StateDifference[] {
  const once = cleanOf(group, [group.name]);
  return once ? differencesFrom(group, trial, once).filter(({ change }) => change.place === place) : [];
}

/** The rows that a single request adds to `place` or deletes from it, or its calls. */
function rowsIn(group: RouteGroup, place: string): readonly StateChange[] {
  return writesOnce(group).filter((one) => one.place === place && one.kind !== "update");
}
