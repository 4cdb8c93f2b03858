/** The verdict of one invariant on one scenario, and how it affects the result of the run. */

import type { History } from "../model/run/history.ts";
import {
  type Invariant,
  type Level,
  type Result,
  type Verdict,
  type Violation,
  verdictOf,
} from "../model/run/invariant.ts";
import type { Limit } from "../model/target/harm.ts";
import { situationsOf } from "./evidence/situation.ts";

/** One invariant's verdict on one scenario. */
export interface Finding {
  readonly invariant: Invariant;
  readonly history: History;
  readonly level: Level;
  readonly verdict: Verdict;
  /** Violations that the publisher documents, taken out of the verdict. */
  readonly limited: readonly Limited[];
}

/** A violation, and the limit in the target file that covers it. */
export interface Limited {
  readonly violation: Violation;
  readonly limit: Limit;
}

/**
 * Only a broken `must` fails a run; a deviation from a `should` is reported and passes. Harm is a `must`, unless the
 * contract gives the invariant another level itself.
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
