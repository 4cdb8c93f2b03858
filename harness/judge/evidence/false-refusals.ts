/** Compares the final refusals of valid operations with the ground truth. */

import { counted } from "../../core/counted.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { isFinal } from "../../model/run/retry-policy.ts";
import { faultReach } from "./fault-reach.ts";
import { isFinalRefusal, refusalOf, validOperations } from "./final-refusal.ts";
import { jobOf } from "./jobs.ts";
import { isAfter } from "./key-group.ts";
import { oncePerHistory } from "./once.ts";
import type { ReferenceUse } from "./reference-use.ts";
import { firstSuccess, hasResponse, isServerError, type RecordedResponse } from "./responses.ts";
import { heldOf } from "./took-effect.ts";
import { totalsOf } from "./totals.ts";

export interface FalseRefusal {
  readonly reference: string;
  readonly refusal: RecordedResponse;
  /** The attempt that succeeded or failed before. Null: there is none. */
  readonly earlier: Recorded | null;
  /** How much of the operation happened. `unknown`: the target file names no ground truth. */
  readonly extent: "acknowledged" | "whole" | "part" | "nothing" | "unknown";
  /** What the ground truth shows, in words. */
  readonly found: string;
}

/** A sender of messages delivers again after any refusal, so none is final for a receiver. */
export const falseRefusals = oncePerHistory((history): readonly FalseRefusal[] => {
  if (history.run.isReceiver) return [];
  return validOperations(history).flatMap((use) => {
    const success = firstSuccess(history, use.attempts);
    return (success === null ? refusedInTheEnd(history, use) : refusedBeside(history, use, success)) ?? [];
  });
});

/** A refusal that came before the successful attempt was sent may have been true at its time. */
function refusedBeside(history: History, use: ReferenceUse, success: RecordedResponse): FalseRefusal | null {
  const refusal = use.attempts.find(
    (one): one is RecordedResponse =>
      hasResponse(one) &&
      (isAfter(one, success) ? isLastWord(history, one) : isFinalRefusal(history, one)) &&
      one.completedAt > success.invokedAt &&
      !mayLackRights(one, success),
  );
  if (refusal === undefined || jobOf(history, success)?.ending === "failed") return null;
  const { extent, found } = groundTruthOf(history, use);
  // Without an effect, the success is wrong and the refusal is not.
  if (extent === "nothing") return null;
  return { reference: use.reference, refusal, earlier: success, extent: "acknowledged", found };
}

const FORBIDDEN = 403;
const USED_UP = /quota|limit|funds|balance|credits?\b|stock|too.many/i;

/** A later retry may use another credential, or one that has expired. */
function mayLackRights({ outcome, invokedAt }: RecordedResponse, earlier: Recorded): boolean {
  return outcome.status === FORBIDDEN && invokedAt > earlier.completedAt && !USED_UP.test(outcome.body.text);
}

function refusedInTheEnd(history: History, use: ReferenceUse): FalseRefusal | null {
  const { attempts, reference } = use;
  const refusal = attempts.at(-1);
  if (refusal === undefined || !isLastWord(history, refusal)) return null;
  const earlier = attempts.find((one) => one !== refusal && hasFailed(history, one)) ?? null;
  if (earlier !== null && mayLackRights(refusal, earlier)) return null;
  const { extent, found } = groundTruthOf(history, use);
  const isTrue = earlier === null && (extent === "nothing" || extent === "unknown");
  return isTrue ? null : { reference, refusal, earlier, extent, found };
}

function isLastWord(history: History, last: Recorded): last is RecordedResponse {
  const signal = refusalOf(history, last);
  if (signal !== "unclear") return signal === "final";
  // With a documented lease, `every-key-resolves` knows how long a client must wait.
  const { contract } = history;
  return isFinal(contract, last.outcome) || (last.attempt.persistent && contract.leaseMs === "undocumented");
}

function hasFailed(history: History, recorded: Recorded): boolean {
  if (recorded.outcome.kind === "refused") return false;
  const isFired = recorded.attempt.condition === "fails" || faultReach(history).lastTouching(recorded) !== null;
  return isFired || isServerError(recorded) || !hasResponse(recorded);
}

function groundTruthOf(history: History, use: ReferenceUse): Pick<FalseRefusal, "extent" | "found"> {
  const parts = [
    ...heldOf(history, use.attempts, [use.reference]).map(({ count, what }) => ({
      isThere: count > 0,
      text: counted(count, what),
    })),
    ...(totalsOf(history, use) ?? []).map(({ column, found, state }) => ({
      isThere: state !== "missing",
      text: `${column}: ${found}`,
    })),
  ];
  const found = parts.map(({ text }) => text).join(", ");
  const there = parts.filter(({ isThere }) => isThere).length;
  if (parts.length === 0) return { extent: "unknown", found };
  return { extent: there === 0 ? "nothing" : there === parts.length ? "whole" : "part", found };
}
