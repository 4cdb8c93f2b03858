/** Why the evidence of a whole run is too weak for a pass, apart from its scenarios. */

import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { undecidedReasons } from "./ledger/questions.ts";
import { undeclaredCallReasons } from "./undeclared-calls.ts";
import { workReasons } from "./work-questions.ts";

export function operationReasons(history: RunHistory, scenarios: readonly ScenarioVerdict[]): readonly string[] {
  const reasons = [...undeclaredCallReasons(history), ...undecidedReasons(history), ...workReasons(history, scenarios)];
  if (history.spending?.stores429 && scenarios.every(({ result }) => result !== "fail"))
    reasons.push(
      "a throttled key got 429 again and again while new keys were served, so the service seems to store a 429 as its response: to test the rest, stay below its limit with --rate-limit",
    );
  const flag = history.run?.recipe?.source.kind === "direct" ? "add --effects 'GET <the list of the objects>'" : null;
  const distinguishable = scenarios.map((scenario) => scenario.tellsReplays);
  // Skips the next two reasons if a question about a table is open, because its answer may make executions countable.
  const isAsked = history.run?.undecided !== undefined && Boolean(history.watchedTables?.warnings.length);
  if (distinguishable.includes(false) && !distinguishable.includes(true) && !isAsked) {
    reasons.push(
      "every operation got the same response and no response is marked as a replay, so a second execution would " +
        `look like a replay: ${flag ?? "add `effects` or `replay.marker` to the target file"}`,
    );
  }
  if (scenarios.some(({ hasSeveralIds }) => hasSeveralIds) && !isAsked)
    reasons.push(
      `a request and its duplicate got different ids, so the service may have executed both. Only its database shows that: ${flag ?? "add `effects` to a target file"}`,
    );
  return reasons;
}
