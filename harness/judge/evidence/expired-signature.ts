/** A receiver may refuse an expired signature with any 4xx. That response says nothing about the message. */

import type { History, Recorded } from "../../model/run/history.ts";
import { SIGNATURE_VALID_MS } from "../../model/run/tolerances.ts";
import { signingTimeOf } from "../../model/target/delivery.ts";

export function refusesExpiredSignature({ run }: History, recorded: Recorded): boolean {
  const { outcome } = recorded;
  if (outcome.kind !== "responded" || outcome.status < 400 || outcome.status >= 500) return false;
  const signedAt = run.isReceiver ? signingTimeOf(recorded.attempt.request.headers) : null;
  // biome-ignore lint/style/noRestrictedGlobals: it reads a recorded time, not the clock
  const sentAtMs = Date.parse(run.startedAt) + recorded.invokedAt / 1000;
  return signedAt !== null && sentAtMs - signedAt * 1000 > SIGNATURE_VALID_MS;
}
