/** Makes the table of routes. Every view shows it, and decides nothing itself. */

import { grouped } from "../../core/grouped.ts";
import type { Judgement } from "../../judge/judge.ts";
import { levelOf } from "../../judge/trials/restored/assessment.ts";
import {
  recordsOfRepeat,
  routeNotes,
  routeObstacles,
  routeQuestions,
} from "../../judge/trials/restored/route-notes.ts";
import { assessmentsOf } from "../../judge/trials/restored/route-tallies.ts";
import { isRestored, type RestoredGroup } from "../../model/run/related.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import { plainRoute } from "../../model/target/journeys.ts";
import { routesBeside } from "../../model/target/untested.ts";
import type { Report } from "../report.ts";
import type { ReportedRoute } from "../reported-route.ts";
import { operationRows } from "./operation-rows.ts";

const UNREACHED = "not tested: no journey reaches it";
const WORST_FIRST = ["fail", "inconclusive", "pass", "skip"];

export function routesIn(judgement: Judgement, report: Report): Pick<Report, "routes"> {
  const { run, scenarios } = judgement.history;
  if (scenarios.some(({ scenario }) => isUnderLoad(scenario))) return {};
  const groups = scenarios.flatMap(({ related = [] }) => related.filter(isRestored));
  const rows = run?.groupKinds?.includes("journey")
    ? groups.map((one) => rowOf(one, report))
    : operationRows(judgement, report);
  const reason = "not tested: it is in `untested` of the target file";
  const untested = (run?.untested ?? []).map(
    (route): ReportedRoute => ({ route, result: "skip", reason, operations: [] }),
  );
  const routes = joinedRoutes([...rows, ...untested, ...unreachedRows(groups, run?.untested ?? [])]);
  return routes.length === 0 ? {} : { routes };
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
    2 * WORST_FIRST.indexOf(result) + Number(repeat !== "runs-again");
  return [
    ...grouped(
      rows.filter(isListed).sort((one, other) => Number(one.result === "skip") - Number(other.result === "skip")),
      ({ route }) => route,
    ).values(),
  ].map((same) => {
    const union = (field: "operations" | "notes" | "serverErrors" | "obstacles") => [
      ...new Set(same.flatMap((one) => one[field] ?? [])),
    ];
    const {
      notes: _,
      obstacles: __,
      serverErrors: ___,
      ...worst
    } = same.reduce((first, one) => (rankOf(one) < rankOf(first) ? one : first));
    const [notes, serverErrors, obstacles] = [union("notes"), union("serverErrors"), union("obstacles")];
    return {
      ...worst,
      operations: union("operations"),
      ...(notes.length > 0 && { notes }),
      ...(serverErrors.length > 0 && { serverErrors }),
      ...(obstacles.length > 0 && { obstacles }),
    };
  });
}

function rowOf(group: RestoredGroup, report: Report): ReportedRoute {
  const { route, repeat } = group.restored;
  return {
    route,
    ...resultOf(group, report),
    ...(repeat && { repeat: repeat.effect, status: repeat.status }),
    operations: [group.name],
    ...routeNotes(group),
    obstacles: [...routeObstacles(group)],
  };
}

function resultOf(
  group: RestoredGroup,
  { invariants, verdict, proof = [] }: Report,
): Pick<ReportedRoute, "result" | "reason"> {
  const { route, answer, notTested, repeat } = group.restored;
  const failures = invariants.flatMap(({ violations }) => violations.flatMap((one) => one.route ?? []));
  const failure = failures.find(({ name }) => name === route);
  const open = (reason: string) => ({ result: "inconclusive", reason }) as const;
  if (failure)
    return verdict === "fail"
      ? { result: "fail", reason: failure.problem }
      : open(`${failure.problem}, which does not fail this run`);
  if (answer === "untested") return { result: "skip", reason: "not tested: the target file leaves it out" };
  if (notTested !== undefined) return open(`not tested${repeat ? " to the end" : ""}: ${notTested}`);
  const levels = [...assessmentsOf(group)].flatMap(([{ end }, found]) =>
    end.isSecondPlay && !end.slowPoll ? levelOf(found) : [],
  );
  const isUnproved = proof.some(
    ({ operation, second, missing }) => operation === group.name && [second, missing].includes("passes"),
  );
  if (routeQuestions(group).length > 0 || (isUnproved && verdict === "inconclusive") || levels.includes("question"))
    return open("a question is open");
  if (routeObstacles(group).length > 0 || levels.includes("failure")) return open("not decided");
  const rival = failures.find(({ partners }) => partners.includes(route));
  if (rival) return open(`it has a part in the failure of ${rival.name}`);
  if (answer === "allowed") return { result: "pass", reason: "allowed" };
  const records = recordsOfRepeat(group);
  return { result: "pass", ...(records.length > 0 && { reason: `but it adds a row to ${records.join(", ")}` }) };
}
