/** Operations that were rejected, and what the others allow the books to hold. */

import type { History, OperationRecord, Recorded } from "../../model/run/history.ts";
import { isFinal } from "../../model/run/retry-policy.ts";
import { keepsDeclines, wasDeclined } from "./declines.ts";
import { ABOUT_THE_CALLER, explanationOf } from "./explanation.ts";
import { faultReach } from "./fault-reach.ts";
import { jobOf } from "./jobs.ts";
import { requestOf } from "./key-scope.ts";
import { oncePerHistory } from "./once.ts";
import {
  endpointOf,
  hasResponse,
  isConflict,
  isKeyRefused,
  isRejected,
  isSuccess,
  withinRetention,
} from "./responses.ts";
import { hasLeftItsKey } from "./slow-machine.ts";

/** What the attempts of one reference allow the books to hold. */
export interface Acceptance {
  allowed: number;
  /** Of each operation that was only ever rejected, or that was in the end, the first rejection that left nothing open. */
  readonly rejections: Recorded[];
}

export const acceptanceByReference = oncePerHistory((history): ReadonlyMap<string, Acceptance> => {
  const byReference = new Map<string, Acceptance>();
  for (const operation of history.operations) {
    const account = byReference.get(operation.reference) ?? { allowed: 0, rejections: [] };
    byReference.set(operation.reference, account);
    const allowed = executionsAllowed(history, operation);
    const rejection = allowed === 0 ? rejectionOf(history, operation) : undefined;
    account.allowed += allowed;
    if (rejection) account.rejections.push(rejection);
  }
  return byReference;
});

function rejectionOf(history: History, { attempts }: OperationRecord): Recorded | undefined {
  return attempts.find((one) => isRejectedForGood(history, one)) ?? attempts.find(hasResponse);
}

/** One for an operation that may have executed; one for each such attempt where no key, or none that still lives, joins them. */
function executionsAllowed(history: History, operation: OperationRecord): number {
  const { attempts, kinds } = operation;
  const isOneExecution =
    kinds.every(({ key, malformed }) => key !== null && malformed === null) &&
    withinRetention(history.contract, operation).length === attempts.length;
  if (!isOneExecution) return attempts.filter((one) => mayHaveExecuted(history, one)).length;
  return attempts.some((one) => mayHaveExecuted(history, one)) && !isRejectedInTheEnd(history, operation) ? 1 : 0;
}

/**
 * A retry after all other attempts learns what became of the operation. Not where a decline frees the key: an
 * attempt that nobody waits for any longer may then try anew.
 */
function isRejectedInTheEnd(history: History, { reference, attempts, kinds }: OperationRecord): boolean {
  const { contract } = history;
  const last = attempts.at(-1);
  if (
    last === undefined ||
    explanationOf(history, last, ABOUT_THE_CALLER) !== null ||
    !isRejectedForGood(history, last)
  )
    return false;
  if (wasDeclined(history, reference) && !keepsDeclines(contract)) return false;
  const request = requestOf(contract, last.attempt);
  return (
    kinds.every((kind) => requestOf(contract, kind) === request) &&
    attempts.every((one) => one === last || (one.completedAt < last.invokedAt && !isSuccess(history, one)))
  );
}

function isRejectedForGood(history: History, recorded: Recorded): boolean {
  return isFinal(history.contract, recorded.outcome) && !mayHaveExecuted(history, recorded);
}

/**
 * Only a refusal rejects; other answers that are no success leave open what happened. So does "come back" where a fault may
 * have kept the target from finishing, or a processor has not said yet what it did: a process of its own may finish later.
 */
function mayHaveExecuted(history: History, recorded: Recorded): boolean {
  if (jobOf(history, recorded)?.ending === "failed") return false;
  if (recorded.outcome.kind === "refused" || isKeyRefused(history.contract, recorded)) return false;
  if (isSuccess(history, recorded) || !hasResponse(recorded) || hasLeftItsKey(history.contract, recorded)) return true;
  if (isConflict(history.contract, recorded) && mayFinishLater(history, recorded)) return true;
  return !isRejected(history, recorded);
}

function mayFinishLater(history: History, recorded: Recorded): boolean {
  return endpointOf(history, recorded).isDownstream || faultReach(history).lastTouching(recorded) !== null;
}
