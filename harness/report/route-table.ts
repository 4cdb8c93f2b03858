/** Builds the table of route results. Reporters display this table and compute no results themselves. */

import { grouped } from "../core/grouped.ts";
import type { RunHistory } from "../model/run/history.ts";
import type { RouteGap } from "../model/run/route-facts.ts";
import { routeGroupsIn } from "../model/run/route-group.ts";
import type { RouteList } from "../model/run/route-list.ts";
import { joinedCells } from "../model/run/scorecard.ts";
import { isSafeRepeat, plainRoute } from "../model/target/journeys.ts";
import { routesBeside } from "../model/target/untested.ts";
import type { Report } from "./report.ts";
import { type ReportedRoute, testedAmong } from "./reported-route.ts";

const UNREACHED = "not tested: no test reaches it";
const LISTS = [
  "operations",
  "notes",
  "serverErrors",
  "obstacles",
  "ofSnapshot",
  "doubts",
  "writes",
  "roles",
  "notCompared",
  "trials",
] as const;
const WORST_FIRST = ["fail", "inconclusive", "without-tick", "pass", "skip"];

/** Adds the routes that no engine has tested to the engines' `rows`. */
export function routesIn(
  rows: readonly ReportedRoute[],
  { run, scenarios, routeList, unreached: names = [] }: RunHistory,
): Pick<Report, "routes" | "testedRoutes"> {
  const groups = routeGroupsIn(scenarios);
  const reason = "not tested: it is in `untested` of the target file";
  const untested = (run?.untested ?? []).map(
    (route): ReportedRoute => ({ route, result: "skip", reason, operations: [] }),
  );
  const gaps = groups.flatMap(({ facts }) => [...(facts.suiteGaps ?? []), ...(facts.untestedJobs ?? [])]).map(gapRowOf);
  const named = names.map((route) => ({ route, isNew: false }));
  const unreached = unreachedRows(routeList?.unreached ?? named, run?.untested ?? []);
  const routes = joinedRoutes([...rows, ...untested, ...gaps, ...unreached]);
  const hasSuite = groups.some(({ facts }) => facts.suiteGaps);
  return routes.length === 0 ? {} : { routes, ...(hasSuite && { testedRoutes: testedAmong(routes) }) };
}

function gapRowOf({ route, reason }: RouteGap): ReportedRoute {
  return { route, result: "skip", reason: `not tested: ${reason}`, operations: [] };
}

function unreachedRows(unreached: RouteList["unreached"], listed: readonly string[]): readonly ReportedRoute[] {
  return unreached
    .filter(({ route }) => !listed.map(plainRoute).includes(plainRoute(route)))
    .map(({ route, isNew }) => ({
      route,
      result: isNew ? "inconclusive" : "skip",
      reason: isNew ? "it is new, and no test reaches it" : UNREACHED,
      isUnreached: true,
      operations: [],
    }));
}

/**
 * Two parts of a target file may test the same operation. If one part has no trial for a cell, the tick of the other
 * part counts. The tick of another operation does not, because that one sends different requests.
 */
export function withSharedTicks(rows: readonly ReportedRoute[]): readonly ReportedRoute[] {
  return rows.map((row) => {
    const ticks = rows
      .filter(({ route, operations }) => route === row.route && row.operations.every((one) => operations.includes(one)))
      .flatMap(({ cells = [] }) => cells.filter(({ state }) => state === "pass"));
    const cells = row.cells?.map((cell) => {
      const { situation, state, trials, candidates } = cell;
      const isEmpty = state === "limit" && trials.length === 0 && candidates === undefined;
      const isShared = isEmpty && ticks.some((one) => one.situation === situation);
      return isShared ? { situation, state: "pass" as const, trials } : cell;
    });
    return { ...row, ...(cells && { cells }) };
  });
}

/** Merges the rows of each route into one row with the worst result. */
export function joinedRoutes(rows: readonly ReportedRoute[]): ReportedRoute[] {
  const withBraces = (route: string): string => route.replace(/\/:(\w+)/g, "/{$1}");
  const reached = rows.flatMap(({ route, operations }) => (operations.length > 0 ? withBraces(route) : []));
  const isListed = ({ route, operations, isUnreached, result }: ReportedRoute): boolean =>
    operations.length > 0 ||
    (isUnreached && result === "inconclusive") ||
    routesBeside(reached, [withBraces(route)]).length > 0;
  const rankOf = ({ result, repeat }: ReportedRoute): number =>
    2 * WORST_FIRST.indexOf(result === "skip" && repeat ? "without-tick" : result) + Number(isSafeRepeat(repeat));
  const isUntested = ({ result, repeat }: ReportedRoute): number => Number(result === "skip" && !repeat);
  return [
    ...grouped(
      rows.filter(isListed).sort((one, other) => isUntested(one) - isUntested(other)),
      ({ route }) => route,
    ).values(),
  ].map((same) => {
    const worst = same.reduce((first, one) => (rankOf(one) < rankOf(first) ? one : first));
    const lists = LISTS.flatMap((field) => {
      const items = same.flatMap((one): readonly unknown[] => one[field] ?? []);
      const distinct = [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
      return distinct.length > 0 || field === "operations" ? [[field, distinct]] : [];
    });
    const others = Object.entries(worst).filter(([field]) => !LISTS.some((one) => one === field));
    const key = same.flatMap((one) => (one.key ? [["key", one.key]] : [])).slice(0, 1);
    const cells = joinedCells(same.flatMap((one) => one.cells ?? []));
    const leftMs = same.reduce((sum, one) => sum + (one.leftMs ?? 0), 0);
    return {
      ...Object.fromEntries([...others, ...key, ...lists]),
      ...(cells.length > 0 && { cells }),
      ...(leftMs > 0 && { leftMs }),
    };
  });
}
