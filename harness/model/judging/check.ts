/** The verdict of one invariant on one scenario, and how it affects the result of the run. */

import type { History, RunHistory } from "../run/history.ts";
import { type Invariant, type Level, type Result, type Verdict, type Violation, verdictOf } from "../run/invariant.ts";
import type { Reason } from "../run/repeat.ts";
import { isUnderLoad } from "../run/shed-load.ts";
import type { Limit } from "../target/harm.ts";
import { isNeutral } from "../target/harm-only.ts";
import { despiteFailedRestart } from "./failed-restart.ts";
import { situationsOf } from "./situation.ts";

/** One invariant's verdict on one scenario. */
export interface Check {
  readonly invariant: Invariant;
  readonly history: History;
  readonly level: Level;
  readonly verdict: Verdict;
  /** The violations that were removed from the verdict, because the service documents them as known limits. */
  readonly limited: readonly Limited[];
}

/** A violation, and the limit in the target file that covers it. */
export interface Limited {
  readonly violation: Violation;
  readonly limit: Limit;
}

/**
 * Replaces a failure if the environment lost a component. For example, even a correct service fails without its
 * database.
 */
const ENVIRONMENT_LOST: Verdict = {
  result: "inconclusive",
  reason:
    "the test environment lost one of its components during this scenario, which may " +
    "have caused what looks like a violation",
};

/** Builds a check from `found`, without the violations that the environment may have caused or a known limit covers. */
export function standingCheck(invariant: Invariant, history: History, found: Verdict, run: RunHistory): Check {
  const { lostAt, failedRestarts = [] } = run;
  const level = history.contract.levels[invariant.id] ?? (isHarmlessError(history, found) ? "should" : invariant.level);
  if (found.result === "fail" && lostAt !== null && history.operations.some(({ lastAt }) => lastAt >= lostAt))
    return { invariant, history, level, verdict: ENVIRONMENT_LOST, limited: [] };
  const standing = despiteFailedRestart(history, failedRestarts, unlessUnmodelled(history, found));
  return { invariant, history, level, ...withoutLimits(history, standing) };
}

/**
 * A 5xx that a retry overcomes harms no client. So without a contract, it is reported and fails no run. It still fails
 * a load, which also measures errors.
 */
function isHarmlessError({ run, contract, scenario }: History, found: Verdict): boolean {
  if (found.result !== "fail" || !run.lacksContract || !isNeutral(contract) || isUnderLoad(scenario)) return false;
  return found.violations.every(({ kind, harm }) => kind === "server-error" && harm === undefined);
}

/**
 * Returns how a check counts towards the run's result. A violated `must` fails the run, and a violated `should` is
 * only reported. A violation that harms a client counts as `must`, unless the contract sets the invariant's level
 * explicitly.
 */
export function weight({ verdict, level, invariant, history }: Check): Result {
  if (verdict.result !== "fail" || level === "must") return verdict.result;
  const isLowered = history.contract.levels[invariant.id] !== undefined;
  return !isLowered && verdict.violations.some(({ harm }) => harm !== undefined) ? "fail" : "pass";
}

export function inconclusiveReasons(findings: readonly Check[]): Reason[] {
  return findings.flatMap(({ invariant, verdict }) =>
    verdict.result === "inconclusive" ? [{ text: `${invariant.id}: ${verdict.reason}`, remedy: verdict.remedy }] : [],
  );
}

/** Why a scenario is inconclusive if the check that it should exercise had nothing to examine. */
export function unrunCheckReason({ id }: Invariant, verdict: Extract<Verdict, { result: "skip" }>): Reason {
  return {
    text: `the check ${id} could not run: ${verdict.reason}`,
    remedy: verdict.isLasting ? undefined : "run-again",
  };
}

/**
 * Makes a failure inconclusive if a mock refused a parameter that the real dependency accepts. Even a refused read
 * could cause any violation.
 */
export function unlessUnmodelled({ outbound }: History, verdict: Verdict): Verdict {
  const call = verdict.result === "fail" ? outbound?.calls.find(({ parameter }) => parameter !== undefined) : undefined;
  if (call === undefined) return verdict;
  const reason = `the mock ${call.result === "undeclared" ? "refused" : "does not know"} the parameter ${call.parameter}, which may have caused what looks like a violation`;
  return { result: "inconclusive", reason };
}

/** Removes the violations that a documented limit covers. Each limit applies only in its own situation. */
function withoutLimits(history: History, verdict: Verdict): Pick<Check, "verdict" | "limited"> {
  const { limits = [] } = history.run;
  if (verdict.result !== "fail" || limits.length === 0) return { verdict, limited: [] };
  const limited: Limited[] = [];
  const left: Violation[] = [];
  for (const violation of verdict.violations) {
    const limit = limits.find(
      ({ harm, when }) => harm === violation.harm && situationsOf(history, violation).includes(when),
    );
    if (limit === undefined) left.push(violation);
    else limited.push({ violation, limit });
  }
  return { verdict: verdictOf(verdict.checked, left, ""), limited };
}
