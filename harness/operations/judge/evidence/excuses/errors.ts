/** The outcomes that need an explanation: server errors that the contract does not promise, and timeouts. */
import type { History, Recorded } from "../../../../model/run/history.ts";
import { hasResponse, isConflictOrMismatch, isKeyRefused, isServerError } from "../../../../model/run/responses.ts";
import type { Contract } from "../../../../model/target/contract.ts";
import { operationIdentity } from "../keys/key-scope.ts";
import { oncePerHistory } from "../once.ts";

export function isErrorOrTimeout(history: History, recorded: Recorded): boolean {
  return isTimeout(recorded) || isUnpromisedError(history, recorded);
}

/**
 * Whether the attempt got a 5xx that the contract does not allow. A contract may specify a 5xx for a duplicate, a
 * payload mismatch, or a malformed key.
 */
export function isUnpromisedError({ contract }: History, recorded: Recorded): boolean {
  if (isKeyRefused(contract, recorded)) return false;
  return isServerError(recorded) && !isConflictOrMismatch(contract, recorded);
}

export function isTimeout({ outcome }: Recorded): boolean {
  return outcome.kind === "indeterminate" && outcome.reason === "timeout";
}

/** The contract says that a retry may get a stored server error. */
export function storesErrors({ stored: { failedBeforeEffect } }: Contract): boolean {
  return failedBeforeEffect !== "undocumented" && failedBeforeEffect.includes("stored");
}

/** Whether the contract allows stored server errors, or does not document them. */
export function mayStoreErrors(contract: Contract): boolean {
  return contract.stored.failedBeforeEffect === "undocumented" || storesErrors(contract);
}

/**
 * Maps each error that may be a replay to the previous identical error of its key. Empty if the contract stores no
 * errors.
 */
export const repeatedErrors = oncePerHistory((history): ReadonlyMap<Recorded, Recorded> => {
  const repeated = new Map<Recorded, Recorded>();
  if (!mayStoreErrors(history.contract)) return repeated;
  const last = new Map<string, Recorded>();
  for (const one of history.attempts) {
    if (!hasResponse(one) || !isUnpromisedError(history, one)) continue;
    const error = `${operationIdentity(history.contract, one.attempt)} ${one.outcome.status} ${one.outcome.body.text}`;
    const before = last.get(error);
    if (before !== undefined) repeated.set(one, before);
    last.set(error, one);
  }
  return repeated;
});

/**
 * The ids of attempts whose statement got a store error during an interleaving. The error shows that their connection
 * worked.
 */
export function refusedByStore({ interleavings }: History): ReadonlySet<string> {
  const steps = interleavings.flatMap((order) => order.steps);
  return new Set(steps.filter(({ result }) => result.startsWith("error")).map(({ attemptId }) => attemptId));
}
