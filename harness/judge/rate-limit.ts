/** A request that a rate limit refuses tests nothing, and the reader must learn that the limit is the cause. */
import type { History } from "../model/run/history.ts";
import type { Reason } from "../model/run/repeat.ts";
import { isUnderLoad } from "../model/run/shed-load.ts";
import { hasResponse, meaningIn } from "./evidence/responses/responses.ts";
import { attemptsOfLastTry } from "./evidence/tries.ts";

/** `others`: why else the scenario is inconclusive. If most responses are 429, that comes first. */
export function withRateLimit(history: History, others: readonly Reason[]): readonly Reason[] {
  if (isUnderLoad(history.scenario)) return others;
  const responses = attemptsOfLastTry(history).filter(hasResponse);
  const refused = responses.filter((one) => meaningIn(history, one).throttled).length;
  if (refused === 0 || (refused < responses.length && others.length === 0)) return others;
  const reason: Reason = {
    text: `a rate limit refused ${refused} of ${responses.length} requests with 429: start the service with a higher limit`,
    remedy: others[0]?.remedy ?? "run-again",
  };
  return 2 * refused >= responses.length ? [reason, ...others] : [...others, reason];
}
