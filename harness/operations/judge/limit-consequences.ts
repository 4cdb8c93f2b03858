/**
 * Excuses the violations that follow from a documented limit. For example, if an operation may take effect twice, its
 * retries cannot all get the first response.
 */
import type { Check } from "../../model/judging/check.ts";
import { verdictOf } from "../../model/run/invariant.ts";

/** Removes the broken promises of a key that has a documented harm. Other harms of that key are kept. */
export function withoutConsequences(checks: readonly Check[]): readonly Check[] {
  const keys = new Set(checks.flatMap(({ limited }) => limited.map(({ violation }) => violation.key)));
  return checks.map((check) => {
    const { verdict } = check;
    if (verdict.result !== "fail") return check;
    const left = verdict.violations.filter(({ harm, key }) => harm !== undefined || key === null || !keys.has(key));
    return { ...check, verdict: verdictOf(verdict.checked, left, "") };
  });
}
