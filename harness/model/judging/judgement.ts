/** The verdict of a run. A fixed table combines it from the verdicts of its scenarios, whichever engine gave them. */

import { announceVerdict } from "../../core/verdict-channel.ts";
import type { Excuse } from "../run/excuse.ts";
import type { Question } from "../run/footprint.ts";
import type { History, RunHistory } from "../run/history.ts";
import { combine, type Invariant, type Level, type Result, type Violation } from "../run/invariant.ts";
import type { Route } from "../run/outbound.ts";
import type { PlaceProof } from "../run/proof.ts";
import type { Reconciliation } from "../run/reconciliation.ts";
import type { Repeat } from "../run/repeat.ts";
import type { Tally } from "../run/tally.ts";
import { CLOCK_SET_MS_MAX } from "../run/tolerances.ts";
import type { Harm } from "../target/harm.ts";
import { type Check, weight } from "./check.ts";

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

export interface InvariantVerdict {
  readonly invariant: Invariant;
  readonly level: Level;
  readonly result: Result;
  readonly checked: number;
  readonly reasons: readonly string[];
  readonly violations: readonly { readonly scenario: string; readonly violation: Violation }[];
}

export interface ScenarioVerdict {
  readonly history: History;
  readonly result: Result;
  /** Why the scenario does not pass, apart from its violations. */
  readonly reasons: readonly string[];
  /** The repeat that could decide the scenario. Set only if it is inconclusive and each reason has a remedy. */
  readonly repeat?: Repeat | undefined;
  /**
   * Set if the target file's settings left none of the scenario's own invariants to check: the reason for that.
   * Otherwise null.
   */
  readonly excuse: string | null;
  /** Facts for the reader that do not change the verdict. */
  readonly notes: readonly string[];
  /** The notes about keys that were still in progress when their clients stopped. */
  readonly abandoned: readonly string[];
  /** How many server errors and timeouts each explanation excused. */
  readonly excused: ReadonlyMap<Excuse, number>;
  readonly checks: readonly Check[];
  /** Possible harm in writes that are not proved to be effects. */
  readonly doubts: readonly Doubt[];
  /** The number of operations with missing background work that a job may still retry. */
  readonly awaitedWork?: number;
  /** The calls that a job repeated after a fault, where only the user knows whether that is allowed. */
  readonly openRepeats?: readonly Route[];
  /** Null if the scenario was skipped. */
  readonly reconciliation: Reconciliation | null;
  /**
   * Whether responses distinguish a replay from a second execution. Null if unknown, or if observed effects do that.
   */
  readonly tellsReplays: boolean | null;
  /** One request got several ids, and no source counts the scenario's effects. */
  readonly hasSeveralIds?: boolean;
}

export interface Doubt {
  readonly tally: Tally;
  readonly harm: Harm;
  readonly scenario: string;
  readonly attempts: number;
}

/** A scenario that was left out, or that ended early, cannot pass. */
export function skipped(history: History): ScenarioVerdict {
  return {
    history,
    result: history.scenario.isLacking ? "inconclusive" : "skip",
    reasons: [history.scenario.skipped ?? ""],
    excuse: null,
    notes: [],
    abandoned: [],
    excused: new Map(),
    checks: [],
    doubts: [],
    reconciliation: null,
    tellsReplays: null,
  };
}

/** `given` are the reasons why the run as a whole is inconclusive. */
export function judgementOf(
  history: RunHistory,
  scenarios: readonly ScenarioVerdict[],
  given: readonly string[],
  invariants: readonly Invariant[],
): Judgement {
  const results = scenarios.map(({ result }) => result);
  const result = combine(given.length > 0 ? [...results, "inconclusive"] : results);
  const isClockSet = Math.abs(history.clockSetMs) > CLOCK_SET_MS_MAX;
  const isUnreliable = history.hasGaps || (history.ending === "failed" && !history.keepsFailures) || isClockSet;
  return {
    history,
    // If the history has gaps or the test environment failed, a violation may be a false alarm.
    result: result === "fail" && isUnreliable ? "inconclusive" : result,
    reasons: result === "fail" && isClockSet ? [...given, clockReason(history)] : given,
    scenarios,
    invariants: invariants.map((invariant) => overall(invariant, scenarios)),
  };
}

/** Publishes the run's verdict on the diagnostics channel that Idemproof's own tests read, and returns it. */
export function announced(judgement: Judgement): Judgement {
  const violated = judgement.invariants.filter((one) => one.result === "fail").map(({ invariant }) => invariant.id);
  const isInconclusive =
    judgement.result === "inconclusive" && !judgement.scenarios.some((one) => one.result === "fail");
  announceVerdict({ name: judgement.history.run?.target ?? "", isInconclusive, violated });
  return judgement;
}

export function overall(invariant: Invariant, scenarios: readonly ScenarioVerdict[]): InvariantVerdict {
  const checks = scenarios.flatMap(({ checks }) => checks.filter((check) => check.invariant.id === invariant.id));
  let checked = 0;
  const result = combine(checks.map(({ verdict }) => verdict.result));
  const reasons = new Set<string>();
  const violations: { scenario: string; violation: Violation }[] = [];
  for (const { verdict, history } of checks) {
    if ("checked" in verdict) checked += verdict.checked;
    // Keeps the reasons of skipped scenarios only if the overall result is a skip.
    if ("reason" in verdict && (verdict.result !== "skip" || result === "skip")) reasons.add(verdict.reason);
    if (verdict.result !== "fail") continue;
    for (const violation of verdict.violations) violations.push({ scenario: history.scenario.id, violation });
  }
  return {
    invariant,
    // Shows the level as `must` if harm failed the run.
    level: checks.some((check) => weight(check) === "fail")
      ? "must"
      : ((checks.find(({ verdict }) => verdict.result === "fail") ?? checks[0])?.level ?? invariant.level),
    result,
    checked,
    reasons: [...reasons],
    violations,
  };
}

function clockReason({ clockSetMs }: RunHistory): string {
  const way = clockSetMs > 0 ? "forward" : "back";
  const seconds = (Math.abs(clockSetMs) / 1000).toFixed(1);
  return (
    `the machine's clock was set ${way} by ${seconds} s during the run, or the machine slept: keys and leases may ` +
    "have expired earlier or later than the contract says; run it again"
  );
}
