/**
 * Recognises final refusals. After one, a correct client stops retrying and assumes that its operation had no effect.
 */
import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { isRejected, isTurnedAway, type RecordedResponse } from "../../../../model/run/responses.ts";
import { type RetrySignal, retrySignalOf } from "../../../../model/target/retry-signal.ts";
import { wasDeclined } from "../calls/declines.ts";
import { type ReferenceUse, rememberedReferences } from "../effects/reference-use.ts";
import { refusesExpiredSignature } from "../excuses/expired-signature.ts";
import { groupsWithOwnKey } from "../keys/key-group.ts";
import { oncePerHistory } from "../once.ts";

/** Operations that give the target no reason for a refusal. */
export const validOperations = oncePerHistory((history): readonly ReferenceUse[] =>
  plainOperations(history).filter(({ reference }) => !wasDeclined(history, reference)),
);

/** The operations that use the default request, and share neither their key nor their marker with another operation. */
export const plainOperations = oncePerHistory((history): readonly ReferenceUse[] => {
  const plain = new Set(groupsWithOwnKey(history).flatMap((group) => plainOperationOf(group) ?? []));
  return rememberedReferences(history).filter(
    ({ operations }) => operations.length === 1 && operations.every((one) => plain.has(one.operation)),
  );
});

function plainOperationOf({ kinds }: KeyGroup): string | undefined {
  const operation = kinds[0]?.operation;
  const isPlain = kinds.every((one) => one.operation === operation && one.payload.kind === "original" && !one.forged);
  return isPlain ? operation : undefined;
}

export function isFinalRefusal(history: History, recorded: Recorded): recorded is RecordedResponse {
  return refusalOf(history, recorded) === "final";
}

/**
 * Whether a refusal invites a retry. Null if the response does not refuse the operation, or if Idemproof made the
 * request fail.
 */
export function refusalOf(history: History, recorded: Recorded): RetrySignal | null {
  const isOfCaller: boolean = isTurnedAway(recorded);
  if (isOfCaller || !isRejected(history, recorded) || recorded.attempt.condition === "fails") return null;
  return refusesExpiredSignature(history, recorded) ? null : retrySignalOf(history.contract, recorded.outcome);
}
