/** Why a run as a whole proves less than its scenarios. */

import type { RunHistory } from "../model/run/history.ts";
import type { Result } from "../model/run/invariant.ts";
import { undeclaredCallReasons } from "./undeclared-calls.ts";

interface Judged {
  readonly result: Result;
  readonly tellsReplays: boolean | null;
}

export function runReasons(history: RunHistory, scenarios: readonly Judged[]): string[] {
  const reasons: string[] = [];
  if (history.run === null) reasons.push("the history does not say which run it is of");
  if (history.attempts === 0) reasons.push("nothing was looked at: the history holds no attempt");
  if (history.ending !== "done") reasons.push(endingReason(history));
  if (history.damage.length > 0) reasons.push(`parts of the history could not be read: ${history.damage[0]}`);
  if (scenarios.length > 0 && scenarios.every(({ result }) => result === "skip")) {
    reasons.push("every scenario was skipped");
  }
  reasons.push(...undeclaredCallReasons(history));
  const telling = scenarios.map((scenario) => scenario.tellsReplays);
  if (telling.includes(false) && !telling.includes(true)) {
    reasons.push(
      "every operation was answered alike and no answer says that it is a replay, so that a second execution looks like one: name the books (`effects`), or the marker (`replay.marker`)",
    );
  }
  return reasons;
}

export function clockReason({ clockSetMs }: RunHistory): string {
  const way = clockSetMs > 0 ? "forward" : "back";
  const seconds = (Math.abs(clockSetMs) / 1000).toFixed(1);
  return `the machine's clock was set ${way} by ${seconds} s in mid-run, or the machine slept: keys and leases may have ended at another time than the contract says; run it again`;
}

function endingReason({ ending, endingMessage }: RunHistory): string {
  const detail = endingMessage === null ? "" : `: ${endingMessage}`;
  switch (ending) {
    case "interrupted":
      return `the run was interrupted${detail}`;
    case "target-lost":
      return `the target was lost in mid-run${detail}`;
    case "failed":
      return `the run failed${detail}`;
    default:
      return "the history ends before the run does";
  }
}
