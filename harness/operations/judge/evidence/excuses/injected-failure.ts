/** Finds errors that follow from a request that Idemproof made fail. */
import { grouped } from "../../../../core/grouped.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { RECOVERY_MS } from "../../../../model/run/tolerances.ts";
import { operationIdentity } from "../keys/key-scope.ts";
import { oncePerHistory } from "../once.ts";
import { isTimeout } from "./errors.ts";

/**
 * Whether the attempt shares its key with a request that was made to fail. `error-policy-is-kept` judges such errors. A
 * timeout counts only if that request timed out too: the service may still retry it while duplicates wait.
 */
export function followsInjectedFailure(history: History, recorded: Recorded): boolean {
  const failing = failingByKey(history).get(operationIdentity(history.contract, recorded.attempt)) ?? [];
  if (!isTimeout(recorded)) return failing.length > 0;
  return failing.some((one) => isTimeout(one) && recorded.invokedAt <= one.completedAt + RECOVERY_MS * 1000);
}

const failingByKey = oncePerHistory(({ attempts, contract }): ReadonlyMap<string, readonly Recorded[]> => {
  const failing = attempts.filter(({ attempt }) => attempt.condition === "fails");
  return grouped(failing, ({ attempt }) => operationIdentity(contract, attempt));
});
