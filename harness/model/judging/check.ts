/** The verdict of one invariant on one scenario, and how it affects the result of the run. */

import type { History } from "../run/history.ts";
import { type Invariant, type Level, type Result, type Verdict, type Violation, verdictOf } from "../run/invariant.ts";
import type { Limit } from "../target/harm.ts";
import { situationsOf } from "./situation.ts";

/** One invariant's verdict on one scenario. */
export interface Finding {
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
 * Returns how a finding counts towards the run's result. A violated `must` fails the run, and a violated `should` is
 * only reported. A violation that harms a client counts as `must`, unless the contract sets the invariant's level
 * explicitly.
 */
export function weight({ verdict, level, invariant, history }: Finding): Result {
  if (verdict.result !== "fail" || level === "must") return verdict.result;
  const isLowered = history.contract.levels[invariant.id] !== undefined;
  return !isLowered && verdict.violations.some(({ harm }) => harm !== undefined) ? "fail" : "pass";
}

/** Removes the violations that a documented limit covers. Each limit applies only in its own situation. */
export function withoutLimits(history: History, verdict: Verdict): Pick<Finding, "verdict" | "limited"> {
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
