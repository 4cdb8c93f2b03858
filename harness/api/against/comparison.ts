/** Sorts the findings of the branch: old, not compared, or the rest of an incomplete repair. All others are new. */
import type { BaseComparison } from "../../model/run/base-comparison.ts";
import { type Defect, isAmong } from "../../report/known-defects.ts";
import { groupsOf, type Judged } from "./base-work.ts";
import { incompleteRepairs, smallerRepeats } from "./incomplete-repairs.ts";
import { nearMisses } from "./near-misses.ts";
import { type OldFindings, oldFindings } from "./old-findings.ts";

type Comparison = OldFindings & Pick<BaseComparison, "gaps" | "notes" | "uncompared" | "incomplete">;

const NOTHING_OLD = { failures: [], questions: [], cells: [], scenarios: [], reasons: [] };

/** Returns the base if it has played all its trials, or else the reason why it has not. */
export function wholeResult(base: Judged | string): Judged | string {
  if (typeof base === "string") return base;
  const { ending, reasons, scenarios } = base.report;
  if (scenarios.some(({ skipKind }) => skipKind === "no-time"))
    return "--budget ended the run before the base had played all trials";
  return ending === "done" ? base : `the base did not play all trials, because ${reasons[0]}`;
}

/** `base` comes from `wholeResult`. */
export function comparisonOf(branch: Judged, base: Judged | string, hasChangedTest = false): Comparison {
  const found = branch.report.known?.new ?? [];
  if (typeof base === "string") return { ...NOTHING_OLD, gaps: [base], notes: [], uncompared: found };
  const shown = oldFindings(branch, base);
  // The snapshot says that such a route was safe under the base's own test, so the changed test may be its cause there.
  const wasSafe = ({ operation }: Defect): boolean =>
    hasChangedTest && operation !== undefined && groupsOf(base, operation).some(({ facts }) => facts.wasSafe);
  const old = { ...shown, failures: shown.failures.filter((one) => !wasSafe(one)) };
  const fresh = found.filter((one) => !isAmong(old.failures, one));
  // The base has such a route, but its request has stopped working there, so its trials say nothing.
  const untested = groupsOf(base).filter(
    ({ facts }) => facts.notTested && fresh.some((one) => one.operation === facts.route),
  );
  const uncompared = fresh.filter(({ operation }) => untested.some(({ facts }) => facts.route === operation));
  const compared = fresh.filter((one) => !uncompared.includes(one));
  const incomplete = [...incompleteRepairs(compared, branch, base), ...smallerRepeats(old, branch, base)];
  return {
    ...old,
    gaps: untested.map(({ name, facts }) => `the base could not test ${name}: ${facts.notTested}`),
    notes: nearMisses(compared, branch, base),
    ...(uncompared.length > 0 && { uncompared }),
    ...(incomplete.length > 0 && { incomplete }),
  };
}
