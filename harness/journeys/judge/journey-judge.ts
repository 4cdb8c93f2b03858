/**
 * The judge has one rule: a trial must end with the same state and responses as some baseline, in which its requests
 * run one after another without faults. The judge knows nothing about orders or payments.
 *
 * For example, two copies of `POST /orders` with one idempotency key race, and both get 201. The only valid baseline is
 * a single request, which leaves one row in `orders` and one in `request_log`. The trial leaves two in each.
 *
 * 1. differences.ts finds the extra rows.
 * 2. violation.ts repeats that for each baseline that can explain the responses.
 * 3. roles/ classifies each table. Even a refused request writes `request_log`, so that is a log.
 * 4. policy.ts gives each difference a severity: the log row is a note, and the order is a failure.
 *
 * assessment.ts runs these steps and keeps the least severe result. scorecard.ts then sorts the trials into the route's
 * cells. To change what fails, edit a rule in policy.ts or response-policy.ts.
 *
 * This folder uses no clock, network, or files, so it can judge a stored history.
 * This file serves the shared judge after the run, and route-judge.ts serves `play/` during the run.
 */

import type { BaseComparison } from "../../model/run/base-comparison.ts";
import { extended } from "../../model/run/extended.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { hasRoutes, type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import type { JourneyHistory, JourneyJudge } from "../../operations/judge/journey-judge.ts";
import { boundQuestions } from "./bounds.ts";
import { identityQuestions } from "./identity-questions.ts";
import { keyLifeQuestions } from "./key-life-questions.ts";
import { providerQuestions } from "./provider-doubts.ts";
import { recoveryQuestions } from "./recovery-question.ts";
import { callQuestions, routeQuestions } from "./repeat-question.ts";
import { writesOfRepeat } from "./right-ends.ts";
import { routeJudge } from "./route-judge.ts";
import { routeFootprints } from "./route-notes.ts";
import { routePlaces } from "./route-places.ts";
import { assessmentsOf, routeTallies } from "./route-tallies.ts";
import { routeProof } from "./route-violation.ts";
import { routeObstacles } from "./scorecard.ts";

const journeyJudge: JourneyJudge = {
  tallies: (group) => new Map(routeTallies(group)),
  told(group, trial) {
    const response = assessmentsOf(group).get(trial)?.response;
    return response?.level === "failure" ? response.told : "success";
  },
  proof(group, trial, harm) {
    const assessment = assessmentsOf(group).get(trial);
    return assessment && routeProof(group, trial, assessment, harm);
  },
  obstacles: (group) => [
    ...routeObstacles(group),
    ...(group.facts.lostRoutes ?? []).map(({ route, reason }) => `${route}: ${reason}`),
  ],
  footprints: routeFootprints,
  repeatQuestions: routeQuestions,
  callQuestions: (group) => [...callQuestions(group), ...providerQuestions(group)],
  recoveryQuestions,
  keyLifeQuestions: (groups) => [...keyLifeQuestions(groups), ...identityQuestions(groups), ...boundQuestions(groups)],
  places: routePlaces,
};

/** Attaches the judge for recorded tests to a history. Call this before judging any history that may contain such a test. */
export function withJourneyJudge(history: RunHistory): RunHistory {
  const { scenarios, experiments, against } = history;
  const withJudge = (one: History): History => {
    const added: Partial<JourneyHistory> = {
      journeyJudge,
      ...(against && { related: routeGroupsIn([one]).map((group) => withoutOld(group, against)) }),
    };
    return hasRoutes(one) ? extended(one, added) : one;
  };
  return {
    ...history,
    scenarios: scenarios.map(withJudge),
    ...(experiments && { experiments: { ...experiments, trials: withJourneyJudge(experiments.trials) } }),
  };
}

/** Marks the cells, and drops the obstacles, that keep the merge base from passing too. */
function withoutOld(group: RouteGroup, { cells, reasons }: BaseComparison): RouteGroup {
  const { route, lostRoutes = [] } = group.facts;
  const oldCells = cells.flatMap((one) => (one.route === route ? one.situation : []));
  return {
    ...group,
    obstacles: group.obstacles.filter((one) => !reasons.includes(one)),
    facts: {
      ...group.facts,
      ...(oldCells.length > 0 && { oldCells }),
      lostRoutes: lostRoutes.filter((one) => !reasons.includes(`${one.route}: ${one.reason}`)),
    },
  };
}

/**
 * Lists what the route's questions are about. Two runs ask the same only if `name` and `subject` are equal. With
 * `withFailures`, it also lists what has failed, because a question there is no worse.
 */
export function askedSubjectsOf(
  group: RouteGroup,
  withFailures: boolean,
): readonly { name: string; subject: string }[] {
  const ofRepeat = routeQuestions(group);
  const questions = [
    ...ofRepeat,
    ...journeyJudge.callQuestions(group),
    ...journeyJudge.recoveryQuestions([group]),
    ...journeyJudge.keyLifeQuestions([group]),
  ];
  const booked = routeJudge.bookingsIn(
    group,
    writesOfRepeat(group).map(({ change }) => change),
  );
  const tallies = routeTallies(group).flatMap(([, all]) => all);
  return [
    ...questions.map(({ name }) => ({ name, subject: "" })),
    ...ofRepeat.flatMap(({ name }) => booked.map(({ place }) => ({ name, subject: place }))),
    ...tallies.flatMap(({ site, isProof }) => (withFailures || !isProof ? { name: site, subject: "a trial" } : [])),
  ];
}
