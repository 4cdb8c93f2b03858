/** What a bench with `--against` concludes from one load: the limits of growth, and which findings count. */
import type { BenchTarget, ThresholdResult } from "../report/bench-report.ts";
import { isDistortedByShed } from "../report/bench-shed.ts";
import { measurementWarnings } from "../warnings.ts";
import type { Against, BaseOutcome } from "./against.ts";
import { judgeGrowth, type Side } from "./judge-growth.ts";

export interface Entry extends Side {
  readonly report: BenchTarget;
  /** True if a repeat with the same key runs again. */
  readonly ignoresKey: boolean;
}

export interface ComparedLoad {
  /** The branch, and then the base if it was measured. */
  readonly entries: readonly Entry[];
  readonly blocks: number;
  readonly isSound: boolean;
  /** Why the base was not measured, although it has this route with a key. */
  readonly baseGap: string | undefined;
}

export interface Compared {
  readonly results: readonly ThresholdResult[];
  readonly notes: readonly string[];
  readonly gaps: readonly string[];
  /** The entries as the result sees them: without the findings of the base, and without those that it shares. */
  readonly counting: readonly BenchTarget[];
}

export function comparedTargets(load: ComparedLoad, { limits }: Against, outcome: BaseOutcome): Compared {
  const [branch, base] = load.entries;
  if (branch === undefined) throw new Error("each load measures the branch");
  const { target, operation } = branch.report;
  const alone = { results: [], notes: [], gaps: [], counting: [branch.report] };
  if (outcome.gap !== null) return { ...alone, gaps: [outcome.gap] };
  if (load.baseGap !== undefined) return { ...alone, gaps: [`the base could not serve ${operation}: ${load.baseGap}`] };
  if (base === undefined || (base.ignoresKey && !branch.ignoresKey))
    return { ...alone, notes: [`${operation} had no key on the base, so its cost is only reported`] };
  const isDistorted = (one: BenchTarget) => measurementWarnings(one).length > 0 || one.classes.some(isDistortedByShed);
  const isSound = load.isSound && ![branch.report, base.report].some(isDistorted);
  const { results, notes } = judgeGrowth(limits, { branch, base, blocks: load.blocks, isSound });
  const old = base.report.violations.map(({ invariant }) => invariant);
  const violations = branch.report.violations.filter(({ invariant }) => !old.includes(invariant));
  const hasOnlyOld = branch.report.verdict === "fail" && violations.length === 0;
  return {
    results: results.map((one) => ({ ...one, target, reason: `${operation}: ${one.reason}` })),
    notes: [
      ...notes,
      ...old.map((id) => `the base violates ${id}, so it does not count here: \`idemproof run\` judges it`),
    ],
    gaps: [],
    counting: [
      { ...branch.report, violations, ...(hasOnlyOld && { verdict: "pass" }) },
      { ...base.report, violations: [], verdict: "pass" },
    ],
  };
}
