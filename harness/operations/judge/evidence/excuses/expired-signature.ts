/** A receiver may refuse an expired signature with any 4xx. That response says nothing about the message. */

import type { History, Recorded } from "../../../../model/run/history.ts";

export function refusesExpiredSignature({ run }: History, recorded: Recorded): boolean {
  const { attempt, outcome, invokedAt, completedAt } = recorded;
  if (outcome.kind !== "responded" || outcome.status < 400 || outcome.status >= 500) return false;
  const validMs = run.endpoints[attempt.endpoint]?.signatureValidMs;
  // Adds the request's duration, because the receiver may check the signature at any time before it responds.
  return validMs !== undefined && (attempt.signedMsAgo ?? 0) + (completedAt - invokedAt) / 1000 > validMs;
}
