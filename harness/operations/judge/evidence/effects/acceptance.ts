/** Computes how many effects each operation is allowed to have. A rejected operation must have none. */

import type { History, OperationRecord, Recorded } from "../../../../model/run/history.ts";
import {
  contractFor,
  endpointOf,
  hasResponse,
  isConflict,
  isKeyRefused,
  isRejected,
  isSuccess,
} from "../../../../model/run/responses.ts";
import { isFinal } from "../../../../model/run/retry-policy.ts";
import { keepsDeclines, wasDeclined } from "../calls/declines.ts";
import { ABOUT_THE_CALLER, explanationOf } from "../excuses/explanation.ts";
import { faultReach } from "../excuses/fault-reach.ts";
import { hasLeftItsKey } from "../excuses/slow-machine.ts";
import { requestOf } from "../keys/key-scope.ts";
import { oncePerHistory } from "../once.ts";
import { jobOf } from "./jobs.ts";
import { isRemembered } from "./reference-use.ts";

/** The allowed number of effects for all attempts that share one marker (the unique value of `${operation}`). */
export interface Acceptance {
  allowed: number;
  /**
   * The first final rejection of each operation that must have no effect, because all its attempts or its last attempt
   * were rejected.
   */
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
  return attempts.find((one) => isRejectedPermanently(history, one)) ?? attempts.find(hasResponse);
}

/**
 * Returns 1 if the operation may have executed, and otherwise 0. Without a valid, unexpired key, returns the number of
 * attempts that may have executed.
 */
function executionsAllowed(history: History, operation: OperationRecord): number {
  const { attempts, kinds } = operation;
  const isOneExecution =
    kinds.every(({ key, malformed }) => key !== null && malformed === null) &&
    isRemembered(history.contract, operation);
  if (!isOneExecution) return attempts.filter((one) => mayHaveExecuted(history, one)).length;
  return attempts.some((one) => mayHaveExecuted(history, one)) && !isRejectedInTheEnd(history, operation) ? 1 : 0;
}

/**
 * Whether the last retry, sent after all other attempts ended, was finally rejected. A decline that releases the key
 * does not count, because an abandoned attempt may then still execute.
 */
function isRejectedInTheEnd(history: History, { reference, attempts, kinds }: OperationRecord): boolean {
  const { contract } = history;
  const last = attempts.at(-1);
  if (
    last === undefined ||
    explanationOf(history, last, ABOUT_THE_CALLER) !== null ||
    !isRejectedPermanently(history, last)
  )
    return false;
  if (wasDeclined(history, reference) && !keepsDeclines(contract)) return false;
  const request = requestOf(contract, last.attempt);
  return (
    kinds.every((kind) => requestOf(contract, kind) === request) &&
    attempts.every((one) => one === last || (one.completedAt < last.invokedAt && !isSuccess(history, one)))
  );
}

function isRejectedPermanently(history: History, recorded: Recorded): boolean {
  return isFinal(contractFor(history, recorded), recorded.outcome) && !mayHaveExecuted(history, recorded);
}

/**
 * Whether the attempt may have taken effect. Only a refusal rules that out, and other errors do not. An "in progress"
 * response does not either, if a fault occurred or the operation calls the processor: a background process may finish
 * the work later.
 */
function mayHaveExecuted(history: History, recorded: Recorded): boolean {
  if (jobOf(history, recorded)?.ending === "failed") return false;
  if (recorded.outcome.kind === "refused" || isKeyRefused(history.contract, recorded)) return false;
  if (hasLeftItsKey(history.contract, recorded)) return true;
  if (isConflict(history.contract, recorded) && mayFinishLater(history, recorded)) return true;
  return !isRejected(history, recorded);
}

function mayFinishLater(history: History, recorded: Recorded): boolean {
  return endpointOf(history, recorded).isDownstream || faultReach(history).lastTouching(recorded) !== null;
}
