/**
 * A replay runs the scenario of one violation several times with the same seed. It counts in how many of these runs the
 * scenario violates the same invariant again.
 */

import { failedTrialOf } from "../../journeys/advice/failed-trial.ts";
import { isWrong } from "../../journeys/judge/assessment.ts";
import { isOfTrial, obstaclesIn, sentTrials } from "../../journeys/judge/judge-trials.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { History } from "../../model/run/history.ts";
import type { Result, Violation } from "../../model/run/invariant.ts";
import { hasRoutes } from "../../model/run/route-group.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { differsAt, relatedEntriesOf } from "../../operations/judge/ledger/related-entries.ts";
import type { ReportedViolation } from "../../report/report.ts";
import { type FailedRoute, routeHeadline } from "../../report/reported-route.ts";
import { isSameFailure } from "./recheck-outcome.ts";

/** The result of one such run for the violation. */
export type Repeat =
  | { readonly result: "failed"; readonly because: string }
  | { readonly result: "held" }
  | { readonly result: "inconclusive"; readonly because: string };

export function repeatIn(
  judgement: Judgement,
  { invariant, scenario, rule, route }: Pick<ReportedViolation, "invariant" | "scenario" | "rule" | "route">,
): Repeat {
  const ran = judgement.scenarios.find(({ history }) => history.scenario.id === scenario);
  const verdict = ran?.checks.find((check) => check.invariant.id === invariant)?.verdict;
  if (route && ran && verdict?.result === "fail" && judgement.result === "fail")
    return repeatOnRoute(route, ran.history, verdict.violations);
  // Counts the violation only if the history is complete, because missing events can cause a false one.
  const same = verdict?.result === "fail" ? verdict.violations.find((one) => one.rule?.name === rule?.name) : undefined;
  if (same !== undefined && !judgement.history.hasGaps) return { result: "failed", because: same.message };
  // If a race did not take place or the scenario was cut short, the run could not have shown the violation.
  const [warning] = [...judgement.reasons, ...(ran?.reasons ?? [])];
  if (warning !== undefined) return { result: "inconclusive", because: warning };
  // Other rules were broken, but the rule of the replayed violation held.
  if (verdict?.result === "fail" && rule !== undefined && same === undefined) return { result: "held" };
  switch (verdict?.result) {
    case "pass":
      return { result: "held" };
    case "inconclusive":
    case "skip":
      return { result: "inconclusive", because: verdict.reason };
    default:
      return { result: "inconclusive", because: `${invariant} was not checked in ${scenario}` };
  }
}

/**
 * A route may have several defects, so this looks for the same one. A different failed repeat or race is inconclusive,
 * because it stops some other trials and may hide this defect.
 */
function repeatOnRoute(route: FailedRoute, history: History, violations: readonly Violation[]): Repeat {
  const all = violations.filter(isOfTrial).map((one) => failedTrialOf(history, one).route);
  const same = all.find((one) => isSameFailure(one, route));
  const alike = all.filter(({ disturbance, identity }) =>
    route.identity ? identity?.family === route.identity.family : disturbance === route.disturbance,
  );
  const changed = alike.find(
    ({ name, identity }) => name === route.name && identity && identity.name === route.identity?.name,
  );
  if (changed && !same) return { result: "failed", because: `in another way: ${routeHeadline(changed)}` };
  if (same) return { result: "failed", because: routeHeadline(same) };
  const other = alike[0] ?? all.find(({ disturbance }) => disturbance === "repeat" || disturbance === "race");
  const because = other ? `it fails in another way: ${routeHeadline(other)}` : obstaclesIn(history)[0];
  return because === undefined ? { result: "held" } : { result: "inconclusive", because };
}

/**
 * Like `repeatIn`, but a pass is inconclusive if `fuzz` or `explore` found the violation. A group's normal scenario
 * does not include their trials.
 */
export function repeatWithoutRecipe(judgement: Judgement, violation: ReportedViolation): Repeat {
  const { searchedBy, scenario } = violation;
  const repeat = repeatIn(judgement, violation);
  if (repeat.result !== "held" || searchedBy === undefined) return repeat;
  return {
    result: "inconclusive",
    because: `\`${searchedBy}\` found it, and it has no recipe. The scenario ${scenario} passes, but may lack its trial. Run \`${searchedBy}\` again`,
  };
}

/** Whether a group's trial reached its situation, and now matches its baseline where the violation differed. */
export function hasTrialHeld({ history }: Judgement, { words }: TrialPlan, violation: ReportedViolation): boolean {
  const differences = history.scenarios.flatMap((one) =>
    hasRoutes(one)
      ? sentTrials(one).flatMap(({ trial, assessment }) => (trial.words === words ? isWrong(assessment) : []))
      : relatedEntriesOf(one).flatMap((entry) => (entry.trial.words === words ? differsAt(entry, violation) : [])),
  );
  return differences.length > 0 && !differences.includes(true);
}

export function countOf(repeats: readonly Repeat[], result: Repeat["result"]): number {
  return repeats.filter((repeat) => repeat.result === result).length;
}

/** The replay fails if any run failed. It passes only if no run was inconclusive. */
export function replayVerdict(repeats: readonly Repeat[]): Result {
  if (countOf(repeats, "failed") > 0) return "fail";
  return repeats.length > 0 && countOf(repeats, "inconclusive") === 0 ? "pass" : "inconclusive";
}
