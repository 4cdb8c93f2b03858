/** Plays one order of statements again, several times in one run, and says how often the violation shows again. */
import { invariants } from "../judge/invariants/list.ts";
import type { Judgement } from "../judge/judge.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import type { Repeat } from "../report/replay.ts";
import type { ReportedViolation } from "../report/report.ts";
import { orderOf } from "../report/reported-order.ts";
import { type RunOptions, run } from "./engine.ts";

type ReportedOrder = NonNullable<ReportedViolation["order"]>;

/** No run plays more orders than this fits. */
const REPEATS_MS_MAX = 600_000;

/** The target without what disturbs orders: `explore.env` stops timers and waits. */
export function forOrders(target: DescribedTarget): DescribedTarget {
  const { start, explore } = target.file;
  if (start === undefined || explore === undefined) return target;
  return { ...target, file: { ...target.file, start: { ...start, env: { ...start.env, ...explore.env } } } };
}

/** One for each time that the order was played, and the judgement of the run. */
export async function playOrderAgain(
  target: DescribedTarget,
  scenario: Scenario,
  violation: ReportedViolation & { readonly order: ReportedOrder },
  times: number,
  options: RunOptions,
): Promise<{ readonly judgement: Judgement; readonly repeats: readonly Repeat[] }> {
  const { endpoint, start, sides } = violation.order;
  const orders = { switchesMax: null, isWhole: true, ms: REPEATS_MS_MAX, only: { endpoint, start, sides, times } };
  const size = { ...options.size, orders };
  const judgement = await run(forOrders(target), [scenario], invariants, { ...options, size });
  return { judgement, repeats: repeatsIn(judgement, violation) };
}

/** Why the order was played less often than asked. */
export function whyNotPlayed({ scenarios: [played], reasons }: Judgement): string {
  const why = played?.history.explored[0]?.reason ?? played?.reasons[0] ?? reasons[0];
  return `the order could not be played: ${why ?? "the target file no longer has its operation or its lease"}`;
}

/** Did no repeat have the statements of the report? Then the same choices were made at other places. */
export function hasOtherStatements({ scenarios: [played] }: Judgement, { steps }: ReportedOrder): boolean {
  const orders = played?.history.orders ?? [];
  return (
    orders.length > 0 && !orders.some((order) => steps.every(({ text }, index) => order.steps[index]?.text === text))
  );
}

function repeatsIn({ scenarios, reasons }: Judgement, { invariant }: ReportedViolation): readonly Repeat[] {
  const [played] = scenarios;
  if (played === undefined) return [];
  const { history, findings } = played;
  const verdict = findings.find((finding) => finding.invariant.id === invariant)?.verdict;
  const violations = verdict?.result === "fail" ? verdict.violations : [];
  const failed = new Map(violations.map((one) => [orderOf(history, one), one.message]));
  const doubt = reasons[0] ?? (verdict?.result === "inconclusive" ? verdict.reason : undefined);
  return history.orders.map((order): Repeat => {
    const because = failed.get(order);
    if (because !== undefined) return { result: "failed", because };
    return doubt === undefined ? { result: "held" } : { result: "inconclusive", because: doubt };
  });
}
