/**
 * Detects a throttling response (429 or 503 with `Retry-After`) that the service has stored as a key's result. A real
 * limit affects all keys for a while. The response is stored if new keys succeed while no throttled key ever recovers,
 * although its client waits.
 */
import type { History, OperationRecord, Recorded } from "../../../../model/run/history.ts";
import { isSuccess, withinRetention } from "../../../../model/run/responses.ts";
import { isFinal, isThrottled } from "../../../../model/run/retry-policy.ts";
import { THROTTLED_TRIES_MIN } from "../../../../model/run/tolerances.ts";
import { oncePerHistory } from "../once.ts";

/** Whether a temporary limit throttled the attempt. The response then says nothing about its key. */
export function isThrottledForAWhile(history: History, { attempt, outcome }: Recorded): boolean {
  if (!isThrottled(outcome)) return false;
  return ![...throttledPermanently(history)].some(({ operation }) => operation === attempt.operation);
}

/** The operations whose keys stay throttled permanently. */
export const throttledPermanently = oncePerHistory((history): ReadonlySet<OperationRecord> => {
  const throttled = history.operations.filter(({ attempts }) => attempts.some(({ outcome }) => isThrottled(outcome)));
  const isServedLater = throttled.some((operation) => {
    // Ignores attempts after the retention, because even a stored 429 has expired by then.
    const attempts = withinRetention(history.contract, operation);
    const first = attempts.findIndex(({ outcome }) => isThrottled(outcome));
    return attempts.slice(first).some(({ outcome }) => isFinal(history.contract, outcome));
  });
  if (isServedLater) return new Set();
  const stuck = throttled.filter(
    ({ attempts }) => attempts.filter(({ outcome }) => isThrottled(outcome)).length >= THROTTLED_TRIES_MIN,
  );
  return new Set(stuck.filter((operation) => areOthersServed(history, operation)));
});

/** Whether a request with a new key succeeded after this operation was throttled for the second time. */
function areOthersServed(history: History, { attempts }: OperationRecord): boolean {
  const second = attempts.filter(({ outcome }) => isThrottled(outcome))[1];
  if (second === undefined) return false;
  return history.operations.some(({ attempts: [first] }) => {
    return first !== undefined && first.invokedAt > second.completedAt && isSuccess(history, first);
  });
}
