/**
 * Keeps a known failure matched after its table is renamed. A table counts as renamed if the route no longer writes it,
 * and now does the same harm in a new table. Each table maps to only one new name, so harm in another table is still a
 * new failure.
 */

import { baseNameOf } from "../model/run/writes.ts";
import { placeOfWrong } from "../model/run/wrong-place.ts";
import { withJoinedCommits } from "./known-commits.ts";
import type { KnownFile } from "./known-file.ts";
import { routeViolationsIn } from "./known-routes.ts";
import { entriesOf, isStored, sidesOf, unknownIn } from "./known-trials.ts";
import type { Report } from "./report.ts";
import type { ReportedTrial } from "./reported-route.ts";

export interface RouteToday {
  readonly route: string;
  readonly writes: readonly string[];
  /** The names of all trials of the route. Absent while the run is in progress. */
  readonly played?: readonly string[];
  /** The route's trials that ended with a wrong result. */
  readonly failed: readonly ReportedTrial[];
}

interface Rename {
  readonly route: string;
  readonly from: string;
  readonly to: string;
}

export function routesToday(report: Report): readonly RouteToday[] {
  const failures = routeViolationsIn(report).flatMap(({ route }) => route ?? []);
  return (report.routes ?? []).map(({ route, writes = [], trials = [], doubts = [] }) => ({
    route,
    writes,
    played: trials.map(({ name }) => name),
    failed: [
      ...failures.flatMap(({ name, identity }) => (name === route && identity) || []),
      ...[...trials, ...doubts.flatMap(({ trial }) => trial ?? [])].filter(({ wrong }) => wrong),
    ],
  }));
}

/**
 * Updates the table and commit names in the files of known failures. If nothing was renamed, the returned `files` is
 * `given` itself.
 */
export function withRenames(given: readonly KnownFile[], routes: readonly RouteToday[]) {
  let files = given;
  const renamed: Rename[] = [];
  for (const today of routes)
    for (let next = bestRename(files, today); next; next = bestRename(files, today)) {
      files = applied(files, next);
      renamed.push(next);
    }
  for (const { route, played = [], failed } of routes) {
    const names = failed.map(({ name }) => name);
    files = withJoinedCommits(files, route, played, names);
  }
  return { files, renamed };
}

/**
 * Finds the table rename that turns the most current failures into known ones. Returns undefined if no rename helps.
 */
function bestRename(files: readonly KnownFile[], today: RouteToday): Rename | undefined {
  const { route, writes } = today;
  const before = tablesOf(route, files);
  // If a known file lacks the route under `routes`, only its trial names show which other tables the route wrote.
  const tried = files.flatMap(({ tried, routes }) => (routes[route] ? [] : (tried[route] ?? [])));
  const added = writes.filter((one) => !before.includes(one) && tried.every((name) => inTrial(name, one, "") === name));
  const [best] = before
    .filter((one) => !writes.includes(one))
    .flatMap((from) => added.map((to): Rename => ({ route, from, to })))
    .map((rename) => ({ rename, left: unexplainedCount(applied(files, rename), today) }))
    .sort((one, other) => one.left - other.left);
  return best && best.left < unexplainedCount(files, today) ? best.rename : undefined;
}

function tablesOf(route: string, files: readonly KnownFile[]): readonly string[] {
  const harmed = entriesOf(route, files).flatMap(({ wrong = [], mayVary = [] }) => [
    ...wrong.map(placeOfWrong),
    ...mayVary,
  ]);
  const tables = harmed.filter(isStored);
  return [...new Set([...tables, ...files.flatMap(({ routes }) => routes[route]?.writes ?? [])])];
}

function unexplainedCount(files: readonly KnownFile[], { route, failed }: RouteToday): number {
  const names = entriesOf(route, files).flatMap(({ trials = [] }) => trials);
  return failed.reduce(
    (sum, trial) => sum + unknownIn({ ...trial, route }, files).length + Number(!names.includes(trial.name)),
    0,
  );
}

function applied(files: readonly KnownFile[], { route, from, to }: Rename): readonly KnownFile[] {
  const ofPlace = (place: string): string => (place === from ? to : place);
  const ofWrong = (wrong: string): string => (placeOfWrong(wrong) === from ? to + wrong.slice(from.length) : wrong);
  const ofColumn = (column: string): string =>
    column.startsWith(`${from}.`) ? to + column.slice(from.length) : column;
  const ofTrial = (name: string): string => inTrial(name, from, to);
  return files.map((file) => {
    const [tried, saved] = [file.tried[route], file.routes[route]];
    return {
      ...file,
      failures: file.failures.map((one) =>
        one.trials && sidesOf(one).some(({ operation }) => operation === route)
          ? {
              ...one,
              ...(one.place && { place: ofPlace(one.place) }),
              ...(one.mayVary && { mayVary: one.mayVary.map(ofPlace) }),
              ...(one.columns && { columns: one.columns.map(ofColumn) }),
              trials: one.trials.map(ofTrial),
              wrong: one.wrong?.map(ofWrong),
            }
          : one,
      ),
      ...(tried && { tried: { ...file.tried, [route]: tried.map(ofTrial) } }),
      ...(saved && { routes: { ...file.routes, [route]: { ...saved, writes: saved.writes.map(ofPlace) } } }),
    };
  });
}

/** Renames a table in a name such as `an error at a write to orders`, whose wording never changes. */
function inTrial(name: string, from: string, to: string): string {
  return name.replaceAll(/(?<=write to |read of |commit of |, )[^\s,]+/g, (table) =>
    table === from ? to : table === baseNameOf(from) ? baseNameOf(to) : table,
  );
}
