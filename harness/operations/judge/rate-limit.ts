/** Tells the user when a rate limit made a scenario inconclusive. A throttled request tests nothing. */
import type { History, OperationRecord, Recorded } from "../../model/run/history.ts";
import type { Reason } from "../../model/run/repeat.ts";
import { hasResponse, meaningIn } from "../../model/run/responses.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import { attemptsOfLastTry } from "./evidence/tries.ts";

/**
 * Adds the rate limit to `others`, the scenario's other reasons for being inconclusive. It comes first if most
 * responses are 429.
 */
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

/**
 * The operations that a rate limit affected. Empty if only concurrent duplicates got 429, which then means "in
 * progress".
 */
export function throttledOperations(history: History): ReadonlySet<OperationRecord> {
  const isRefused = (one: Recorded): boolean => one.outcome.kind === "responded" && one.outcome.status === 429;
  const isDuplicate = (one: Recorded, all: readonly Recorded[]): boolean =>
    all.some((other) => !isRefused(other) && other.invokedAt < one.completedAt && one.invokedAt < other.completedAt);
  if (isUnderLoad(history.scenario)) return new Set();
  const touched = history.operations.filter(({ attempts }) => attempts.some(isRefused));
  const hasLimit = touched.some(({ attempts }) =>
    attempts.some((one) => isRefused(one) && !isDuplicate(one, attempts)),
  );
  return new Set(hasLimit ? touched : []);
}
