/** Joins what the two engines have found: their findings, their questions, and their rows of the scorecard. */

import { grouped } from "../../core/grouped.ts";
import { routeFindings } from "../../journeys/advice/route-causes.ts";
import { lostRows, rowOf } from "../../journeys/advice/route-table.ts";
import { unrunQuestions } from "../../journeys/advice/unrun-questions.ts";
import { newRouteQuestions } from "../../journeys/judge/new-routes.ts";
import { promiseQuestions, roleQuestions } from "../../journeys/judge/route-questions.ts";
import { policyQuestions } from "../../model/judging/bypassed-policies.ts";
import { guessedKeyQuestions } from "../../model/judging/guessed-keys.ts";
import { type Judgement, overall } from "../../model/judging/judgement.ts";
import { newQuestions } from "../../model/run/base-comparison.ts";
import { hasRoutes, routeGroupsIn } from "../../model/run/route-group.ts";
import { isOfJourneys } from "../../model/run/run-kind.ts";
import { operationFindings } from "../../operations/report/failures/causes.ts";
import { operationQuestions } from "../../operations/report/remarks/make-watched.ts";
import { operationRows } from "../../operations/report/scorecard/operation-rows.ts";
import { withTraces } from "../../operations/report/trace/with-traces.ts";
import type { Findings, IsKnown } from "../../report/findings.ts";
import { reportedQuestion } from "../../report/findings.ts";
import type { Report, ReportedViolation } from "../../report/report.ts";
import type { ReportedRoute } from "../../report/reported-route.ts";
import type { Warning } from "../../report/reporters/questions.ts";
import { withKeyChecks } from "./key-results.ts";

type ReportedCause = Findings["causes"][number];

/** In a run of journeys, the engine of operations judges only the scenarios that check keys against their contract. */
export function allFindings(judgement: Judgement, isKnown?: IsKnown): Findings {
  if (!isOfJourneys(judgement.history.run)) return withTraces(operationFindings(judgement), judgement.history);
  const checks = judgement.scenarios.flatMap(({ history, checks }) => (hasRoutes(history) ? checks : []));
  const ofTrials = routeFindings(checks, isKnown, judgement.history.against);
  const scenarios = judgement.scenarios.filter(({ history }) => !hasRoutes(history));
  const invariants = judgement.invariants.map(({ invariant }) => overall(invariant, scenarios));
  // Lists all violations, because `--known` compares them individually.
  const { violations, causes } = operationFindings({ ...judgement, scenarios, invariants }, Infinity);
  const ofKeys = withTraces(
    { violations, causes: causes.flatMap((one) => byKnown(one, violations, isKnown)) },
    judgement.history,
  );
  return { violations: [...ofTrials.violations, ...ofKeys.violations], causes: [...ofTrials.causes, ...ofKeys.causes] };
}

export function allQuestions(judgement: Judgement): readonly Warning[] {
  const { history } = judgement;
  if (history.run === null) return [];
  const all = [
    ...newRouteQuestions(history),
    ...roleQuestions(history),
    ...operationQuestions(judgement),
    ...guessedKeyQuestions(history),
    ...policyQuestions(history),
    ...promiseQuestions(routeGroupsIn(history.scenarios)),
    ...(judgement.unproved ?? []),
    ...unrunQuestions(history),
  ];
  return newQuestions(all, history).map(reportedQuestion);
}

/** `report` is complete, except for its table of routes. */
export function allRows(judgement: Judgement, report: Report): readonly ReportedRoute[] {
  if (!isOfJourneys(judgement.history.run)) return operationRows(judgement, report);
  const groups = routeGroupsIn(judgement.history.scenarios);
  return [
    ...groups.map((group) => withKeyChecks(rowOf(group, groups, report), group, judgement)),
    ...groups.flatMap(lostRows),
  ];
}

/** Splits a cause into known and new violations, so that a known one cannot hide a new one. */
function byKnown(cause: ReportedCause, all: readonly ReportedViolation[], isKnown?: IsKnown): ReportedCause[] {
  const members = [cause.violation, ...cause.consequences].flatMap((id) => all.filter((one) => one.id === id));
  return [...grouped(members, (one) => isKnown?.(one)).values()].map(([lead, ...others]) => ({
    ...(lead.id === cause.violation ? cause : lead.harm && { harm: lead.harm }),
    violation: lead.id,
    consequences: others.map(({ id }) => id),
    scenarios: [...new Set([lead, ...others].map(({ scenario }) => scenario))],
  }));
}
