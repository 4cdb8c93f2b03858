/** A replica that fails to restart ends the run. Only the violations that this may have caused become inconclusive. */
import type { StageName } from "../run/event.ts";
import type { History } from "../run/history.ts";
import type { Verdict, Violation } from "../run/invariant.ts";
import { OF_GROUND_TRUTH, type ViolationKind } from "../run/violation-kind.ts";

const IN_DOUBT: Verdict = {
  result: "inconclusive",
  reason: "a replica did not start again, which may have caused what looks like a violation",
};

/** The violations that a later refund could have repaired. */
const OF_REFUNDS: readonly ViolationKind[] = ["extra-charge", "never-refunded"];

/**
 * Removes the violations that a failed restart may have caused. `stages` are the environments in which a replica did
 * not restart.
 */
export function despiteFailedRestart({ scenario }: History, stages: readonly StageName[], verdict: Verdict): Verdict {
  if (verdict.result !== "fail" || stages.length === 0) return verdict;
  if (scenario.finished && !stages.includes(scenario.stage)) return verdict;
  // An unfinished scenario keeps only duplicate effects, because the missing retries could have repaired anything else.
  const [first, ...others] = verdict.violations.filter(
    (one) => !mayBeMadeGood(one) && (scenario.finished || one.harm === "twice"),
  );
  return first === undefined ? IN_DOUBT : { ...verdict, violations: [first, ...others] };
}

/** Whether later background work or retries could have repaired the violation if the replica had been running. */
function mayBeMadeGood({ harm, kind }: Violation): boolean {
  if (OF_REFUNDS.includes(kind)) return true;
  if (harm === undefined) return OF_GROUND_TRUTH.includes(kind) || kind === "endless-job" || kind === "broken-rule";
  return harm === "wrong-answer" ? OF_GROUND_TRUTH.includes(kind) : harm !== "twice";
}
