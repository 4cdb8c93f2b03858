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
 * This file gives the verdict after the run, and route-judge.ts serves `play/` during the run.
 */

import { grouped } from "../../core/grouped.ts";
import { type Check, standingCheck } from "../../model/judging/check.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import {
  checkSafely,
  excusedSkip,
  JOURNEY_INVARIANT,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
} from "../../model/run/invariant.ts";
import { type KeyClass, noCounts, OF_HARMS, type Reconciliation } from "../../model/run/reconciliation.ts";
import { hasRoutes, type RouteGroup, routeGroupsIn } from "../../model/run/route-group.ts";
import { isProved, victimsIn } from "./route-defects.ts";
import { routeProof } from "./route-violation.ts";
import { routeObstacles } from "./scorecard.ts";
import { type WeighedTrial, weighedTrials } from "./weighed-trials.ts";

/** A violation that keeps its trial, so that `advice/` can explain it. */
export interface TrialViolation extends Violation {
  readonly failed: WeighedTrial;
}

const NOTHING_PROVED: Verdict = {
  result: "skip",
  excused: false,
  isLasting: true,
  reason:
    "no route writes anything that counts as an effect, so no duplicate would fail this run. List the table of the effect in `tables.count`, and not in `tables.ignore`",
};

export const journeyInvariant = { ...JOURNEY_INVARIANT, check: verdictOn };

/** Judges the trials of all routes. `history` is the scenario of `run` that has them. */
export function judgeTrials(history: History, run: RunHistory): Check {
  const verdict = checkSafely(journeyInvariant, history);
  const isBlind = verdict.result === "pass" && provesNothing(history, run);
  return standingCheck(journeyInvariant, history, isBlind ? NOTHING_PROVED : verdict, run);
}

/** A part of a journey, such as the routes of a pull request, may rightly write only logs. */
function provesNothing(history: History, { selections }: RunHistory): boolean {
  if (selections !== undefined || history.run.narrowedBy || history.run.shard) return false;
  const groups = routeGroupsIn([history]);
  return groups.some((group) => victimsIn(group).length > 0) && !groups.some(isProved);
}

export function violationsIn({ verdict }: Check): readonly TrialViolation[] {
  return verdict.result === "fail" ? verdict.violations.filter(isOfTrial) : [];
}

export function isOfTrial(violation: Violation): violation is TrialViolation {
  return "failed" in violation;
}

function verdictOn(history: History): Verdict {
  if (!hasRoutes(history)) return excusedSkip("no route was tested", "no-such-group");
  const attempts = grouped(history.attempts, ({ attempt }) => attempt.reference);
  const trials = sentTrials(history);
  const violations = trials.flatMap((failed): TrialViolation | [] => {
    const { group, trial, assessment, harm } = failed;
    if (harm === undefined) return [];
    const proof = routeProof(group, trial, assessment, harm);
    return { ...violation(attempts.get(trial.reference) ?? [], proof), key: null, failed };
  });
  const reason = obstaclesIn(history).join("; ");
  if (violations.length === 0 && reason) return { result: "inconclusive", reason };
  const lasting = trials.length === 0 ? onlyAllowedRepeats(routeGroupsIn([history])) : undefined;
  return lasting ?? verdictOf(trials.length, violations, "no trial was run");
}

/** The counted trials whose requests are in the history. */
export function sentTrials(history: History): readonly WeighedTrial[] {
  const sent = new Set(history.operations.map(({ reference }) => reference));
  return routeGroupsIn([history])
    .flatMap(weighedTrials)
    .filter(({ trial }) => sent.has(trial.reference));
}

/** The reasons that prevent the routes from passing. */
export function obstaclesIn(history: History): readonly string[] {
  const all = routeGroupsIn([history]).flatMap((group) => [
    ...routeObstacles(group),
    ...(group.facts.lostRoutes ?? []).map(({ route, reason }) => `${route}: ${reason}`),
  ]);
  return [...new Set(all)];
}

/**
 * Returns a `skip` verdict for a journey that has no trials because all its routes are allowed to execute a repeated
 * request again. The verdict is final (`isLasting`), because running the journey again would give no trials either.
 */
function onlyAllowedRepeats(groups: readonly RouteGroup[]): Verdict | undefined {
  const routes = groups.filter(({ facts }) => facts.answer !== "untested");
  const mayRunAgain = routes.every(({ name, facts }) => facts.repeat?.effect === "runs-again" && !facts.onceBy[name]);
  if (routes[0] === undefined || !mayRunAgain) return undefined;
  const { route } = routes[0].facts;
  const subject = routes.every(({ facts }) => facts.route === route) ? route : "each route";
  const reason = `no trial was run, because a repeat of ${subject} may run again, so a retry has nothing to check. Choose other trials with --only, or another route with --route`;
  return { result: "skip", excused: false, isLasting: true, reason };
}

/** Counts the trials by result. The report shows them in its counts of keys, with one key for each trial. */
export function trialCounts({ history, verdict, limited }: Check): Reconciliation {
  const standing = [...(verdict.result === "fail" ? verdict.violations : []), ...limited.map((one) => one.violation)];
  const failed = new Set(standing.flatMap(({ markers = [] }) => markers));
  const classOf = ({ trial, harm, told, doubts }: WeighedTrial): KeyClass => {
    // A client that also got a success was not wrongly refused.
    const isCounted = failed.has(trial.reference) && !(harm === "wrong-answer" && told === "success-and-refusal");
    const isOpen = harm === "twice" || harm === "lost" || doubts.length > 0;
    return (isCounted && harm && OF_HARMS[harm]) || (isOpen ? "undecided" : "exactly-once");
  };
  const classes = grouped(sentTrials(history), classOf);
  const counts = { ...noCounts(), ...Object.fromEntries([...classes].map(([name, all]) => [name, all.length])) };
  const reason = classes.size > 0 || history.effects.known ? null : history.effects.reason;
  return { counts, notCompared: 0, unresolved: [], reason };
}
