/** The reasons, shared by both engines, why a run that did not test everything it should is inconclusive. */

import { counted } from "../../core/counted.ts";
import type { RunHistory } from "../run/history.ts";
import type { Result } from "../run/invariant.ts";

export function incompleteReasons(history: RunHistory, scenarios: readonly { readonly result: Result }[]): string[] {
  const reasons: string[] = [];
  if (history.run === null) reasons.push("the history does not say which run it belongs to");
  if (history.attempts === 0) reasons.push("nothing was checked: the history contains no request");
  if (history.ending !== "done") reasons.push(endingReason(history));
  if (history.damage.length > 0) reasons.push(`parts of the history could not be read: ${history.damage[0]}`);
  if (scenarios.length > 0 && scenarios.every(({ result }) => result === "skip")) {
    const isOutOfTime = history.scenarios.some(({ scenario }) => scenario.skipKind === "no-time");
    reasons.push(isOutOfTime ? "the time of --budget was over before a test had ended" : "every scenario was skipped");
  }
  reasons.push(...(history.unseen ?? []), ...unexploredReasons(history));
  const bailed = history.scenarios.filter(({ scenario }) => scenario.skipKind === "bail").length;
  if (bailed > 0) reasons.push(`a scenario failed, and then --bail left out ${counted(bailed, "scenario")}`);
  return reasons;
}

/**
 * `explore` cannot pass with only faults in jobs and no interleavings. One shard may get only those faults, so shards
 * are checked after the merge.
 */
function unexploredReasons({ run, scenarios }: RunHistory): readonly string[] {
  if (!run?.explores || run.shard !== undefined || scenarios.some(({ interleavings }) => interleavings.length > 0))
    return [];
  const why = scenarios.find(({ scenario }) => scenario.skipped !== null)?.scenario.skipped;
  return [`no interleaving was run${why ? `: ${why}` : ""}`];
}

function endingReason({ ending, endingMessage }: RunHistory): string {
  const detail = endingMessage === null ? "" : `: ${endingMessage}`;
  switch (ending) {
    case "interrupted":
      return `the run was interrupted${detail}`;
    case "target-lost":
      return `the service was lost in mid-run${detail}`;
    case "failed":
      return `the run failed${detail}`;
    default:
      return "the history ends before the run does";
  }
}
