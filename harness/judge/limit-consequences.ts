/**
 * A documented limit also covers what follows from its harm. An operation that may take effect twice has two responses,
 * so that its retries cannot all get the first one.
 */
import { type Verdict, type Violation, verdictOf } from "../model/run/invariant.ts";

interface Judged {
  readonly verdict: Verdict;
  /** Harm that the publisher documents. */
  readonly limited: readonly { readonly violation: Violation }[];
}

/** Removes the broken promises of a key that has a documented harm. Other harms of that key are kept. */
export function withoutConsequences<Finding extends Judged>(findings: readonly Finding[]): readonly Finding[] {
  const keys = new Set(findings.flatMap(({ limited }) => limited.map(({ violation }) => violation.key)));
  return findings.map((finding) => {
    const { verdict } = finding;
    if (verdict.result !== "fail") return finding;
    const left = verdict.violations.filter(({ harm, key }) => harm !== undefined || key === null || !keys.has(key));
    return { ...finding, verdict: verdictOf(verdict.checked, left, "") };
  });
}
