/** Judges every scenario, and combines the results into the verdict of the run by a fixed table. */

import { counted } from "../core/counted.ts";
import { announceVerdict } from "../core/verdict-channel.ts";
import type { Question } from "../model/run/footprint.ts";
import type { History, RunHistory } from "../model/run/history.ts";
import {
  checkSafely,
  combine,
  type Invariant,
  type Level,
  type Result,
  type Verdict,
  type Violation,
  verdictOf,
} from "../model/run/invariant.ts";
import type { Route } from "../model/run/outbound.ts";
import type { PlaceProof } from "../model/run/proof.ts";
import { isRestored } from "../model/run/related.ts";
import type { Reason, Repeat } from "../model/run/repeat.ts";
import { CLOCK_SET_MS_MAX } from "../model/run/tolerances.ts";
import { isWorkFault } from "../model/run/work.ts";
import type { Limit } from "../model/target/harm.ts";
import { invariantsOfRun, untestedOrder } from "./applicable.ts";
import { hasFailedRead } from "./evidence/calls/failed-read.ts";
import { endedNotes } from "./evidence/excuses/ended-replicas.ts";
import { type Excuse, excusedCounts } from "./evidence/excuses/excuses.ts";
import { refusalNotes } from "./evidence/excuses/refusals.ts";
import { abandonedNotes } from "./evidence/keys/abandoned-keys.ts";
import { tellsReplays } from "./evidence/responses/relevance.ts";
import { situationsOf } from "./evidence/situation.ts";
import { type Exhaustion, exhaustionReasons, refusalsOfNewOperations, withoutExhaustion } from "./exhaustion.ts";
import { despiteFailedRestart } from "./failed-restart.ts";
import { withFootprints } from "./footprints/footprints.ts";
import { refundNotes } from "./invariants/failure-is-refunded.ts";
import { awaitedWorkIn, lateWorkNotes, lateWorkReasons } from "./late-work-notes.ts";
import { lockAdvice } from "./ledger/outlasted-lease.ts";
import { type Doubt, doubtsIn, withQuestions } from "./ledger/questions.ts";
import { withoutConsequences } from "./limit-consequences.ts";
import { absentFaultNotes, impossibility, nothingTestedReasons } from "./nothing-tested.ts";
import { invariantsFor, withoutLateExecutions, withoutUnsentKeys } from "./overload.ts";
import { unjudgedRowReasons } from "./owner-rule-reasons.ts";
import { withRateLimit } from "./rate-limit.ts";
import { notReconciled, type Reconciliation, reconcile } from "./reconciliation.ts";
import { reasonTexts, repeatFor } from "./repeat.ts";
import { clockReason, runReasons } from "./run-reasons.ts";
import { scenarioReasons, unresolvedReasons } from "./scenario-reasons.ts";
import { concludeSearch } from "./search.ts";
import { withTrials } from "./trials/minimised.ts";
import { unlessUnmodelled } from "./undeclared-calls.ts";
import { openRepeatsIn } from "./work-questions.ts";
import { weight } from "./finding.ts";
import { judgeScenario, type OnShare, type ScenarioVerdict } from "./scenario-verdict.ts";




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
  /** Set by `withProof`: what a planted defect does at each place, and the questions about those where it passes. */
  readonly proof?: readonly PlaceProof[];
  readonly unproved?: readonly Question[];
}


/** `onShare` hears how much is done, from 0 to 1. */
export function judge(recorded: RunHistory, invariants: readonly Invariant[], onShare?: OnShare): Judgement {
  const tallied = withFootprints(withTrials(recorded));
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
  const isUnreliable = history.hasGaps || history.ending === "failed" || isClockSet;
  const verdicts = invariantsOfRun(history.run, invariants).map((invariant) => overall(invariant, scenarios));
  const violated = verdicts.filter((one) => one.result === "fail").map(({ invariant }) => invariant.id);
  announceVerdict({ name: history.run?.target ?? "", isInconclusive: result === "inconclusive", violated });
  return {
    history,
    // If the history has gaps or the test environment failed, a violation may be a false alarm.
    result: result === "fail" && isUnreliable ? "inconclusive" : result,
    reasons,
    scenarios,
    invariants: verdicts,
  };
}

/** Any scenario can show that a quota is used up. That is rare, and then all are judged again with this knowledge. */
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
    // That some scenarios had nothing to check explains only a skip.
    if ("reason" in verdict && (verdict.result !== "skip" || result === "skip")) reasons.add(verdict.reason);
    if (verdict.result !== "fail") continue;
    for (const violation of verdict.violations) violations.push({ scenario: history.scenario.id, violation });
  }
  return {
    invariant,
    // Harm fails a run, so it is a `must` for the reader too.
    level: findings.some((finding) => weight(finding) === "fail") ? "must" : (findings[0]?.level ?? invariant.level),
    result,
    checked,
    reasons: [...reasons],
    violations,
  };
}
