/** Compares the test coverage of this run with the coverage saved in the file of known failures. */
import { grouped } from "../core/grouped.ts";
import { SITUATIONS } from "../model/run/scorecard.ts";
import type { KnownFile } from "./known-file.ts";
import { entriesOf, unknownIn } from "./known-trials.ts";
import type { Report } from "./report.ts";
import type { ReportedRoute } from "./reported-route.ts";

type Untested = NonNullable<NonNullable<Report["known"]>["untested"]>;

export function coverageOf({ routes = [] }: Report): KnownFile["routes"] {
  if (routes.every(({ trials }) => trials === undefined)) return {};
  return Object.fromEntries(routes.map((row) => [row.route, { tested: testedCellsOf(row), writes: row.writes ?? [] }]));
}

/** Whether the route is inconclusive for any reason other than trials that are known to fail. */
export function hasNewObstacle(row: ReportedRoute, files: readonly KnownFile[]): boolean {
  const { obstacles = [], doubts = [] } = row;
  const known = knownDoubtsOf(row, files);
  const isOfKnownTrial = (obstacle: string): boolean => known.some(({ reason }) => obstacle.endsWith(reason));
  return obstacles.length > 0 && (known.length < doubts.length || !obstacles.every(isOfKnownTrial));
}

export function newlyUntested({ routes = [] }: Report, files: readonly KnownFile[]): Untested {
  return routes.flatMap((row): Untested => {
    const { route } = row;
    const unconfirmed = [...grouped(knownDoubtsOf(row, files), ({ trial }) => trial?.name)];
    return [
      ...lostCellsOf(row, files),
      ...unconfirmed.map(([trial, [{ reason }]]) => ({ route, cells: [], trial, reason })),
    ];
  });
}

function lostCellsOf(row: ReportedRoute, files: readonly KnownFile[]): Untested {
  const { route, cells, isUnreached, reason = "not tested" } = row;
  const saved = files.flatMap(({ routes }) => routes[route] ?? []);
  const before = saved.flatMap(({ tested }) => tested);
  const isNewInCode = isUnreached && saved.length === 0 && files.some(({ routes }) => Object.keys(routes).length > 0);
  if (cells === undefined) return before.length > 0 || isNewInCode ? [{ route, cells: [], reason }] : [];
  const known = knownDoubtsOf(row, files).map((one) => one.reason);
  const lost = cells.filter(({ situation }) => before.includes(situation) && !testedCellsOf(row).includes(situation));
  return [...grouped(lost, (cell) => cell.reason ?? reason)]
    .filter(([why]) => !known.includes(why))
    .map(([why, same]) => ({ route, cells: same.map(({ situation }) => SITUATIONS[situation].title), reason: why }));
}

function testedCellsOf({ cells = [] }: ReportedRoute): string[] {
  return cells.flatMap(({ situation, state, trials }) => (state !== "undecided" && trials.length > 0 ? situation : []));
}

/** Returns the route's inconclusive trials that are listed as known failures and showed no new harm. */
function knownDoubtsOf({ route, doubts = [] }: ReportedRoute, files: readonly KnownFile[]) {
  const entries = entriesOf(route, files);
  return doubts.filter(({ trial }) =>
    trial?.wrong
      ? unknownIn({ ...trial, route }, files).length === 0
      : entries.some(({ trials }) => trial && trials?.includes(trial.name)),
  );
}
