/** Judges every scenario, and combines the results into the verdict of the run by a fixed table. */

import { announceVerdict } from "../../core/verdict-channel.ts";
import { weight } from "../../model/judging/check.ts";
import type { Question } from "../../model/run/footprint.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { combine, type Invariant, type Level, type Result, type Violation } from "../../model/run/invariant.ts";
import type { PlaceProof } from "../../model/run/proof.ts";
import { CLOCK_SET_MS_MAX } from "../../model/run/tolerances.ts";
import { invariantsOfRun } from "./applicable.ts";
import { refusalsOfNewOperations } from "./exhaustion.ts";
import { withFootprints } from "./footprints/footprints.ts";
import { withQuestions } from "./ledger/questions.ts";
import { unjudgedRowReasons } from "./owner-rule-reasons.ts";
import { clockReason, runReasons, selectsNoRoute } from "./run-reasons.ts";
import { judgeScenario, type OnShare, type ScenarioVerdict } from "./scenario-verdict.ts";
import { concludeSearch } from "./search.ts";
import { withTrials } from "./trials/minimised.ts";

export interface InvariantVerdict {
  readonly invariant: Invariant;
  readonly level: Level;
  readonly result: Result;
  readonly checked: number;
  readonly reasons: readonly string[];
  readonly violations: readonly { readonly scenario: string; readonly violation: Violation }[];
}

export interface Judgement {
  readonly history: RunHistory;
  readonly result: Result;
  /** Why the run as a whole is inconclusive, apart from its scenarios. */
  readonly reasons: readonly string[];
  readonly scenarios: readonly ScenarioVerdict[];
  readonly invariants: readonly InvariantVerdict[];
  /**
   * Set by `withProof`: the result of planting a defect at each place. `unproved` has questions about the places where
   * it went unnoticed.
   */
  readonly proof?: readonly PlaceProof[];
  readonly unproved?: readonly Question[];
}

/** `onShare` receives the progress, from 0 to 1. */
export function judge(recorded: RunHistory, invariants: readonly Invariant[], onShare?: OnShare): Judgement {
  const judgement = judgeQuietly(recorded, invariants, onShare);
  const violated = judgement.invariants.filter((one) => one.result === "fail").map(({ invariant }) => invariant.id);
  const isInconclusive =
    judgement.result === "inconclusive" && !judgement.scenarios.some((one) => one.result === "fail");
  announceVerdict({ name: judgement.history.run?.target ?? "", isInconclusive, violated });
  return judgement;
}

/** Like `judge`, but does not announce the verdict. Use it for any verdict other than the run's own. */
export function judgeQuietly(recorded: RunHistory, invariants: readonly Invariant[], onShare?: OnShare): Judgement {
  const tallied = withFootprints(withTrials(selectsNoRoute(recorded) ? { ...recorded, scenarios: [] } : recorded));
  const judged = judgeScenarios(tallied, invariants, new Set(), onShare);
  const { scenarios, reasons: ofSearch } = concludeSearch(judged);
  const history = withQuestions(
    tallied,
    scenarios.flatMap(({ doubts }) => doubts),
  );
  const reasons = [...runReasons(history, scenarios), ...ofSearch, ...unjudgedRowReasons(judged)];
  const results = scenarios.map(({ result }) => result);
  const result = combine(reasons.length > 0 ? [...results, "inconclusive"] : results);
  const isClockSet = Math.abs(history.clockSetMs) > CLOCK_SET_MS_MAX;
  if (result === "fail" && isClockSet) reasons.push(clockReason(history));
  const isUnreliable = history.hasGaps || (history.ending === "failed" && !history.keepsFailures) || isClockSet;
  const verdicts = invariantsOfRun(history.run, invariants).map((invariant) => overall(invariant, scenarios));
  return {
    history,
    // If the history has gaps or the test environment failed, a violation may be a false alarm.
    result: result === "fail" && isUnreliable ? "inconclusive" : result,
    reasons,
    scenarios,
    invariants: verdicts,
  };
}

/**
 * Judges all scenarios. In the rare case that one shows a used-up quota, judges them all again so that the quota's
 * refusals are excused.
 */
export function judgeScenarios(
  run: RunHistory,
  invariants: readonly Invariant[],
  exhaustion = new Set<string>(),
  onShare?: OnShare,
): readonly ScenarioVerdict[] {
  const { scenarios } = run;
  const judgeOne = (history: History, index: number): ScenarioVerdict => {
    const shareAt = (part: number): void => onShare?.((index + part) / scenarios.length);
    for (const refusal of refusalsOfNewOperations(history)) exhaustion.add(refusal);
    const verdict = judgeScenario(history, invariants, run, exhaustion, shareAt);
    history.putAway();
    return verdict;
  };
  const verdicts = scenarios.map(judgeOne);
  return exhaustion.size === 0 ? verdicts : scenarios.map(judgeOne);
}

export function overall(invariant: Invariant, scenarios: readonly ScenarioVerdict[]): InvariantVerdict {
  const findings = scenarios.flatMap(({ findings }) => findings.filter((finding) => finding.invariant === invariant));
  let checked = 0;
  const result = combine(findings.map(({ verdict }) => verdict.result));
  const reasons = new Set<string>();
  const violations: { scenario: string; violation: Violation }[] = [];
  for (const { verdict, history } of findings) {
    if ("checked" in verdict) checked += verdict.checked;
    // Keeps the reasons of skipped scenarios only if the overall result is a skip.
    if ("reason" in verdict && (verdict.result !== "skip" || result === "skip")) reasons.add(verdict.reason);
    if (verdict.result !== "fail") continue;
    for (const violation of verdict.violations) violations.push({ scenario: history.scenario.id, violation });
  }
  return {
    invariant,
    // Shows the level as `must` if harm failed the run.
    level: findings.some((finding) => weight(finding) === "fail") ? "must" : (findings[0]?.level ?? invariant.level),
    result,
    checked,
    reasons: [...reasons],
    violations,
  };
}
