/** Finds the final refusals of valid operations. The ledger decides whether they are correct. */

import type { Told } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import {
  firstSuccess,
  hasResponse,
  isServerError,
  ownContractOf,
  type RecordedResponse,
} from "../../../model/run/responses.ts";
import { isFinal } from "../../../model/run/retry-policy.ts";
import { jobOf } from "../evidence/effects/jobs.ts";
import type { ReferenceUse } from "../evidence/effects/reference-use.ts";
import { faultReach } from "../evidence/excuses/fault-reach.ts";
import { isAfter } from "../evidence/keys/key-group.ts";
import { isFinalRefusal, refusalOf } from "../evidence/responses/final-refusal.ts";

export interface Refusal {
  readonly told: Exclude<Told, "success" | "rejection" | "open">;
  readonly refusal: RecordedResponse;
  /** The attempt that succeeded or failed before the refusal, or null. */
  readonly earlier: Recorded | null;
}

const FORBIDDEN = 403;
const USED_UP = /quota|limit|funds|balance|credits?\b|stock|too.many/i;

/**
 * `use` must be a valid operation. Skips receivers, because a sender delivers again after any refusal. Also skips
 * keyless operations, whose repeat may be refused.
 */
export function finalRefusalOf(history: History, use: ReferenceUse): Refusal | null {
  if (history.run.isReceiver || use.attempts.some((one) => ownContractOf(history, one))) return null;
  const success = firstSuccess(history, use.attempts);
  return success === null ? refusedInTheEnd(history, use) : refusedBeside(history, use, success);
}

/**
 * Finds a refusal that contradicts a success. Ignores refusals before the successful attempt was sent, which may have
 * been correct then.
 */
function refusedBeside(history: History, use: ReferenceUse, success: RecordedResponse): Refusal | null {
  const refusal = use.attempts.find(
    (one): one is RecordedResponse =>
      hasResponse(one) &&
      (isAfter(one, success) ? isLastWord(history, one) : isFinalRefusal(history, one)) &&
      one.completedAt > success.invokedAt &&
      !mayLackRights(one, success),
  );
  if (refusal === undefined || jobOf(history, success)?.ending === "failed") return null;
  return { told: "success-and-refusal", refusal, earlier: success };
}

function refusedInTheEnd(history: History, { attempts }: ReferenceUse): Refusal | null {
  const refusal = attempts.at(-1);
  if (refusal === undefined || !isLastWord(history, refusal)) return null;
  const earlier = attempts.find((one) => one !== refusal && hasFailed(history, one)) ?? null;
  if (earlier !== null && mayLackRights(refusal, earlier)) return null;
  return { told: earlier === null ? "refusal" : "refusal-after-failure", refusal, earlier };
}

/** Whether a 403 may be a real permission error. A later retry may use another credential, or an expired one. */
function mayLackRights({ outcome, invokedAt }: RecordedResponse, earlier: Recorded): boolean {
  return outcome.status === FORBIDDEN && invokedAt > earlier.completedAt && !USED_UP.test(outcome.body.text);
}

function isLastWord(history: History, last: Recorded): last is RecordedResponse {
  const signal = refusalOf(history, last);
  if (signal !== "unclear") return signal === "final";
  // An ambiguous "retry" response counts as final only without a documented lease. With one, `every-key-resolves`
  // checks the wait.
  const { contract } = history;
  return isFinal(contract, last.outcome) || (last.attempt.persistent && contract.leaseMs === "undocumented");
}

function hasFailed(history: History, recorded: Recorded): boolean {
  if (recorded.outcome.kind === "refused") return false;
  const isFired = recorded.attempt.condition === "fails" || faultReach(history).lastTouching(recorded) !== null;
  return isFired || isServerError(recorded) || !hasResponse(recorded);
}
