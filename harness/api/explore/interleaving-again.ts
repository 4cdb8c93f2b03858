/** Runs one interleaving again, several times in one run, and says how often the violation shows again. */

import type { Judgement } from "../../model/judging/judgement.ts";
import type { TestChoice } from "../../model/run/test-choice.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import type { ReportedViolation } from "../../report/report.ts";
import { orderOf } from "../../report/reported-interleaving.ts";
import type { Repeat } from "../failures/replay.ts";
import { run } from "../run/engine.ts";
import type { RunOptions } from "../run/run-options.ts";

type ReportedInterleaving = NonNullable<ReportedViolation["order"]>;

/** The time limit for all repeats together. */
const REPEATS_MS_MAX = 600_000;

/** Applies `explore.env` to the target. These variables disable its timers and waits during interleavings. */
export function forInterleavings(target: DescribedTarget): DescribedTarget {
  const { start, explore } = target.file;
  if (start === undefined || explore === undefined) return target;
  return { ...target, file: { ...target.file, start: { ...start, env: { ...start.env, ...explore.env } } } };
}

/** Returns one `Repeat` for each execution of the interleaving, and the judgement of the run. */
export async function runInterleavingAgain(
  target: DescribedTarget,
  tests: TestChoice,
  violation: ReportedViolation & { readonly order: ReportedInterleaving },
  times: number,
  options: RunOptions,
): Promise<{ readonly judgement: Judgement; readonly repeats: readonly Repeat[] }> {
  const { endpoint, start, sides, moves } = violation.order;
  const interleavings = {
    switchesMax: null,
    isWhole: true,
    ms: REPEATS_MS_MAX,
    only: { endpoint, start, sides, moves, times },
  };
  const size = { ...options.size, interleavings };
  const judgement = await run(forInterleavings(target), tests, { ...options, size });
  return { judgement, repeats: repeatsIn(judgement, violation) };
}

/** Why the interleaving was run less often than asked. */
export function whyNotRun({ scenarios: [played], reasons }: Judgement): string {
  const why = played?.history.explored[0]?.reason ?? played?.reasons[0] ?? reasons[0];
  return `the interleaving could not be run: ${why ?? "the target file no longer has its operation or its lease"}`;
}

/**
 * Whether no repeat ran the statements in the report. The same scheduling choices then applied to different statements.
 */
export function hasOtherStatements({ scenarios: [played] }: Judgement, { steps }: ReportedInterleaving): boolean {
  const interleavings = played?.history.interleavings ?? [];
  return (
    interleavings.length > 0 &&
    !interleavings.some((order) => steps.every(({ text }, index) => order.steps[index]?.text === text))
  );
}

function repeatsIn({ scenarios, reasons }: Judgement, { invariant }: ReportedViolation): readonly Repeat[] {
  const [played] = scenarios;
  if (played === undefined) return [];
  const { history, checks } = played;
  const verdict = checks.find((check) => check.invariant.id === invariant)?.verdict;
  const violations = verdict?.result === "fail" ? verdict.violations : [];
  const failed = new Map(violations.map((one) => [orderOf(history, one), one.message]));
  const warning = reasons[0] ?? (verdict?.result === "inconclusive" ? verdict.reason : undefined);
  return history.interleavings.map((order): Repeat => {
    const because = failed.get(order);
    if (because !== undefined) return { result: "failed", because };
    return warning === undefined ? { result: "held" } : { result: "inconclusive", because: warning };
  });
}
