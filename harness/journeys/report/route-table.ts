/** The row of each route of a journey in the table of routes: its result, and the reason. */

import type { Judgement } from "../../judge/judge.ts";
import { repeatOf } from "../../model/run/route-facts.ts";
import { type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { siteOfDifference } from "../../model/run/state-changes.ts";
import { isSafeRepeat } from "../../model/target/journeys.ts";
import type { Report } from "../../report/report.ts";
import { type FailedRoute, type ReportedRoute, worstOf } from "../../report/reported-route.ts";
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

export function routeRows(judgement: Judgement, report: Report): readonly ReportedRoute[] {
  return routeGroupsIn(judgement.history.scenarios).map((group) =>
    withKeyChecks(rowOf(group, report), group, judgement),
  );
}

function rowOf(group: RouteGroup, report: Report): ReportedRoute {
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
  group: RouteGroup,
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
