/** A receiver may refuse an expired signature with any 4xx. That response says nothing about the message. */

import type { History, Recorded } from "../../../../model/run/history.ts";
import { SIGNATURE_VALID_MS } from "../../../../model/run/tolerances.ts";
import type { Headers } from "../../../../model/target/operation.ts";

export function refusesExpiredSignature({ run }: History, recorded: Recorded): boolean {
  const { attempt, outcome, invokedAt, completedAt } = recorded;
  if (outcome.kind !== "responded" || outcome.status < 400 || outcome.status >= 500) return false;
  const validMs = run.endpoints[attempt.endpoint]?.signatureValidMs;
  // Adds the request's duration, because the receiver may check the signature at any time before it responds.
  if (validMs !== undefined) return (attempt.signedMsAgo ?? 0) + (completedAt - invokedAt) / 1000 > validMs;
  const signedAt = run.isReceiver ? signingTimeOf(attempt.request.headers) : null;
  // biome-ignore lint/style/noRestrictedGlobals: it reads a recorded time, not the clock
  const sentAtMs = Date.parse(run.startedAt) + invokedAt / 1000;
  return signedAt !== null && sentAtMs - signedAt * 1000 > SIGNATURE_VALID_MS;
}

/** The signing time in Unix seconds, for older histories. Null if the headers have no timestamp. */
function signingTimeOf(headers: Headers): number | null {
  const text = headers["webhook-timestamp"] ?? /^t=(\d+)/.exec(headers["stripe-signature"] ?? "")?.[1];
  return text === undefined ? null : Number(text);
}
