/** A receiver may refuse an expired signature with any 4xx. That answer says nothing about the message. */

import type { History, Recorded } from "../../model/run/history.ts";
import { signingTimeOf } from "../../model/target/delivery.ts";

/** The libraries of Stripe and Standard Webhooks accept a signature for five minutes. */
const VALID_MS = 300_000;

export function refusesExpiredSignature({ run }: History, recorded: Recorded): boolean {
  const { outcome } = recorded;
  if (outcome.kind !== "responded" || outcome.status < 400 || outcome.status >= 500) return false;
  const signedAt = run.isReceiver ? signingTimeOf(recorded.attempt.request.headers) : null;
  // biome-ignore lint/style/noRestrictedGlobals: it reads a recorded time, not the clock
  return signedAt !== null && Date.parse(run.startedAt) + recorded.invokedAt / 1000 - signedAt * 1000 > VALID_MS;
}
