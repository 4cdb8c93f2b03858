/**
 * Finds a duplicate write that is not new, although only the branch fails the trial. The branch adds a guard against
 * repeats, and that guard fails. The merge base has no guard, so it passes, but a plain repeat ends there in the same way.
 */
import { grouped } from "../../core/grouped.ts";
import { NEW_KEY } from "../../model/run/key-use.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { isNumeric, type StateChange, type StateDifference, siteOfDifference } from "../../model/run/state-changes.ts";
import { isExtra, placeOfWrong } from "../../model/run/wrong-place.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { differencesFrom, isSurplus } from "./differences.ts";
import { cleanOf, writesOnce } from "./right-ends.ts";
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
      const sites = surplusSitesIn(group, trial, place);
      return sites.length > 0 && endsAsRepeat(base, group, trial, place) && hasNoGuardIn(base, trial, place, sites);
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
 * Whether the trial leaves `place` as whole repeats do on the base. Less is not enough: a transfer that doubles only its
 * debit loses money.
 */
function endsAsRepeat(base: RouteGroup, group: RouteGroup, trial: RouteTrial, place: string): boolean {
  const repeat = cleanOf(base, [base.name, base.name]);
  if (repeat === undefined) return false;
  const [before, now] = [differencesIn(base, repeat, place), differencesIn(group, trial, place)];
  const [rowsOfBase, rows] = [rowsIn(base, place), rowsIn(group, place)];
  // A column such as a running total differs in each row, so it does not show which row is copied.
  const columns = Object.keys(Object.assign({}, ...rowsOfBase.map(({ cells }) => cells))).filter((column) =>
    before.every(
      ({ side, change }) => side !== "extra" || rowsOfBase.some(({ cells }) => cells[column] === change.cells[column]),
    ),
  );
  const expected = patternOf(before, rowsOfBase, columns, 1);
  return (
    now.every((one) => before.some((other) => other.side === one.side && other.column === one.column)) &&
    trial.sent.some((_, repeats) => repeats > 0 && patternOf(now, rows, columns, repeats) === expected)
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
 * Whether each of the base's plays of this trial doubles `sites` too. One that does not shows a guard, such as a lock.
 * The base has no play of a trial that targets the new guard.
 */
function hasNoGuardIn(base: RouteGroup, { end: { identity } }: RouteTrial, place: string, sites: string[]): boolean {
  return [...assessmentsOf(base)].every(([play, assessment]) => {
    const isSame = play.end.identity?.name === identity?.name && play.end.identity?.nth === identity?.nth;
    if (!isSame || !isRepeated(base, play)) return true;
    // If the base accepts each request of a race and fails it, a lost update can hide the second change of a column.
    const acceptsAll = play.end.responses.every(({ reading }) => reading === "success");
    const mayHide = play.fault === undefined && acceptsAll && wrongPlacesOf(assessment).length > 0;
    const before = surplusSitesIn(base, play, place);
    return sites.every((site) => before.includes(site) || (mayHide && site !== place));
  });
}

/** The tables and columns of `place` in which the trial leaves more than a single request does. */
function surplusSitesIn(group: RouteGroup, trial: RouteTrial, place: string): string[] {
  return differencesIn(group, trial, place).filter(isSurplus).map(siteOfDifference);
}

function differencesIn(group: RouteGroup, trial: RouteTrial, place: string): readonly StateDifference[] {
  const once = cleanOf(group, [group.name]);
  return once ? differencesFrom(group, trial, once).filter(({ change }) => change.place === place) : [];
}

/** The rows that a single request adds to `place` or deletes from it, or its calls. */
function rowsIn(group: RouteGroup, place: string): readonly StateChange[] {
  return writesOnce(group).filter((one) => one.place === place && one.kind !== "update");
}
