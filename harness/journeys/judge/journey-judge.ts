/**
 * The judge of journeys has one rule: a trial must end as some clean sequence of its requests does, in its state and in
 * its responses. It knows nothing about orders or payments. The service's own clean plays say what is right.
 *
 * Two copies of `POST /orders` with one key race, and both get 201. One key counts once, so the only clean sequence is
 * a single request, which has left one row in `orders` and one in `request_log`. The trial has left two in each.
 *
 * 1. differences.ts finds the extra rows.
 * 2. violation.ts does that for each clean sequence that can explain the responses.
 * 3. roles/ says what each place is. Even a refused request writes `request_log`, so that is a log.
 * 4. policy.ts gives each difference a level: the row in the log is a note, and the order is a failure.
 *
 * assessment.ts runs the steps and keeps the mildest result. To change what fails, change a rule in policy.ts or in
 * response-policy.ts. The folder is pure: it uses no clock, network, or file, so it can judge an old history.
 *
 * scorecard.ts then sorts the trials into the cells of the route. A cell without a right trial never gets a tick.
 *
 * This file answers the shared judge after the run. route-judge.ts answers `play/` during the run.
 */

import { extended } from "../../judge/extended.ts";
import type { JourneyHistory, JourneyJudge } from "../../judge/journey-judge.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { hasRoutes } from "../../model/run/route-group.ts";
import { keyLifeQuestions } from "./key-life-questions.ts";
import { providerQuestions } from "./provider-doubts.ts";
import { recoveryQuestions } from "./recovery-question.ts";
import { callQuestions, routeQuestions } from "./repeat-question.ts";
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
  keyLifeQuestions,
  places: routePlaces,
};

/** Call it on a history that may have a journey, before it is judged. */
export function withJourneyJudge(history: RunHistory): RunHistory {
  const { scenarios, experiments } = history;
  const added: Partial<JourneyHistory> = { journeyJudge };
  const withJudge = (one: History): History => (hasRoutes(one) ? extended(one, added) : one);
  return {
    ...history,
    scenarios: scenarios.map(withJudge),
    ...(experiments && { experiments: { ...experiments, trials: withJourneyJudge(experiments.trials) } }),
  };
}
