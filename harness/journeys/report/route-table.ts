/** Makes the table of routes. Every view shows it, and decides nothing itself. */

import { grouped } from "../../core/grouped.ts";
import type { Judgement } from "../../judge/judge.ts";
import { isRestored, type RestoredGroup } from "../../model/run/related.ts";
import { type RouteGap, repeatOf } from "../../model/run/route-facts.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import { siteOfDifference } from "../../model/run/state-changes.ts";
import { isSafeRepeat, plainRoute } from "../../model/target/journeys.ts";
import { routesBeside } from "../../model/target/untested.ts";
import { operationRows } from "../../report/operation-rows.ts";
import type { Report } from "../../report/report.ts";
import { type FailedRoute, type ReportedRoute, testedAmong, worstOf } from "../../report/reported-route.ts";
import { followsFromRace } from "../../report/same-race.ts";
import { levelOf } from "../judge/assessment.ts";
import { OF_WHOLE_ROUTE } from "../judge/policy.ts";
import { routeQuestions } from "../judge/repeat-question.ts";
import { isProved } from "../judge/route-defects.ts";
import { recordsOfRepeat, routeNotes, routeObstacles } from "../judge/route-notes.ts";
import { maskedIn, rolesIn } from "../judge/route-roles.ts";
import { countedTrials } from "../judge/route-tallies.ts";
import { withKeyChecks } from "./key-results.ts";
import { reportedTrialsOf } from "./reported-trials.ts";

const UNREACHED = "not tested: no journey reaches it";
const LISTS = ["operations", "notes", "serverErrors", "obstacles", "roles", "notCompared", "trials"] as const;
const WORST_FIRST = ["fail", "inconclusive", "without-tick", "pass", "skip"];

export function routesIn(judgement: Judgement, report: Report): Pick<Report, "routes" | "testedRoutes"> {
  const { run, scenarios } = judgement.history;
  if (scenarios.some(({ scenario }) => isUnderLoad(scenario))) return {};
  const groups = scenarios.flatMap(({ related = [] }) => related.filter(isRestored));
  const rows = run?.groupKinds?.includes("journey")
    ? groups.map((one) => withKeyChecks(rowOf(one, report), one, judgement))
    : operationRows(judgement, report);
  const reason = "not tested: it is in `untested` of the target file";
  const untested = (run?.untested ?? []).map(
    (route): ReportedRoute => ({ route, result: "skip", reason, operations: [] }),
  );
  const ofSuites = groups.flatMap(({ restored }) => restored.suiteGaps ?? []).map(gapRowOf);
  const routes = joinedRoutes([...rows, ...untested, ...ofSuites, ...unreachedRows(groups, run?.untested ?? [])]);
  const hasSuite = groups.some(({ restored }) => restored.suiteGaps);
  return routes.length === 0 ? {} : { routes, ...(hasSuite && { testedRoutes: testedAmong(routes) }) };
}

function gapRowOf({ route, reason }: RouteGap): ReportedRoute {
  return { route, result: "skip", reason: `not tested: ${reason}`, operations: [] };
}

function unreachedRows(groups: readonly RestoredGroup[], listed: readonly string[]): readonly ReportedRoute[] {
  const [first = [], ...others] = groups.flatMap(({ restored: { unreached } }) => (unreached ? [unreached] : []));
  return first
    .filter(
      (route) => others.every((one) => one.includes(route)) && !listed.map(plainRoute).includes(plainRoute(route)),
    )
    .map((route) => ({ route, result: "skip", reason: UNREACHED, isUnreached: true, operations: [] }));
}

/** The rows of one route become one, with the worst result. */
export function joinedRoutes(rows: readonly ReportedRoute[]): ReportedRoute[] {
  const withBraces = (route: string): string => route.replace(/\/:(\w+)/g, "/{$1}");
  const reached = rows.flatMap(({ route, operations }) => (operations.length > 0 ? withBraces(route) : []));
  const isListed = ({ route, operations }: ReportedRoute): boolean =>
    operations.length > 0 || routesBeside(reached, [withBraces(route)]).length > 0;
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
    return Object.fromEntries([...others, ...key, ...lists]);
  });
}

function rowOf(group: RestoredGroup, report: Report): ReportedRoute {
  const [{ route, snapshot }, repeat] = [group.restored, repeatOf(group.restored)];
  return {
    route,
    ...resultOf(group, report),
    ...(repeat && { repeat: repeat.effect, status: repeat.status }),
    operations: [group.name],
    ...routeNotes(group),
    obstacles: [...routeObstacles(group)],
    roles: [...rolesIn(group)],
    trials: reportedTrialsOf(group),
    notCompared: maskedIn(group).map(({ name }) => name),
    ...(snapshot && snapshot.logs === undefined && { olderSnapshot: snapshot.name }),
  };
}

function resultOf(
  group: RestoredGroup,
  { invariants, verdict, proof = [] }: Report,
): Pick<ReportedRoute, "result" | "reason"> {
  const { route, answer, notTested, repeat } = group.restored;
  const failures = invariants.flatMap(({ violations }) => violations.flatMap((one) => one.route ?? []));
  const culpritOf = (one: FailedRoute) => failures.find((other) => other.name !== route && followsFromRace(one, other));
  const failure = worstOf(
    failures.filter((one) => !culpritOf(one)),
    route,
  );
  const open = (reason: string) => ({ result: "inconclusive", reason }) as const;
  if (failure)
    return verdict === "fail"
      ? { result: "fail", reason: failure.problem }
      : open(`${failure.problem}, which does not fail this run`);
  if (answer === "untested") return { result: "skip", reason: "not tested: the target file leaves it out" };
  if (notTested !== undefined && group.restored.isUnfinished) return open(notTested);
  if (notTested !== undefined) return open(`not tested${repeat ? " to the end" : ""}: ${notTested}`);
  const doubts = countedTrials(group).flatMap(([, found]) => (levelOf(found) === "question" ? found.differences : []));
  const asked = new Set(
    doubts.flatMap(({ level, rule, difference }) => {
      if (level !== "question") return [];
      return OF_WHOLE_ROUTE.includes(rule) ? "the route" : siteOfDifference(difference);
    }),
  );
  const hasGap = proof.some(
    ({ operation, second, missing }) => operation === group.name && [second, missing].includes("passes"),
  );
  if (routeQuestions(group).length > 0 || (hasGap && verdict === "inconclusive")) return open("a question is open");
  if (asked.size > 0) return open(`a question about ${[...asked].join(", ")} is open`);
  const [culprit] = failures.flatMap((one) => (one.name === route && culpritOf(one)) || []);
  const hasFailure = !culprit && countedTrials(group).some(([, found]) => levelOf(found) === "failure");
  if (routeObstacles(group).length > 0 || hasFailure) return open("not decided");
  const rival = culprit ?? failures.find(({ partners }) => partners.includes(route));
  if (rival) return open(`it has a part in the failure of ${rival.name}`);
  if (!isSafeRepeat(repeatOf(group.restored)?.effect)) return { result: "skip", ...(answer && { reason: answer }) };
  if (hasGap) return { result: "skip", reason: "not proved: a planted defect would pass" };
  if (!isProved(group)) return { result: "skip", reason: "not proved: no planted defect would fail it" };
  const [records, moved] = [recordsOfRepeat(group), maskedIn(group).filter(({ isMoved }) => isMoved)];
  const limits = [
    answer === "allowed" && answer,
    records.length > 0 && `but it adds a row to ${records.join(", ")}`,
    moved.length > 0 && `not compared, because it varies: ${moved.map(({ name }) => name).join(", ")}`,
  ].filter(Boolean);
  return { result: "pass", ...(limits.length > 0 && { reason: limits.join("; ") }) };
}
