/** Tells the user which Stripe webhook events a run does not send. */
import type { TargetFile } from "../../../model/target/target.ts";
import { webhooksOf } from "../../../model/target/target-dependencies.ts";
import type { Stage } from "../stage.ts";

export function webhookNotes({ target, running }: Stage): readonly string[] {
  // A load needs no note, because it reports the events that it sent.
  if (webhooksOf(target.file).length === 0 || running.dependencies?.thread !== undefined) return [];
  return [
    "these operations get Stripe's events only during `setup`: the part `related` of `idemproof run` tests the webhook",
  ];
}

/** A hint for the error message about a request whose effect is missing. */
export function webhookHint(file: TargetFile): string {
  return webhooksOf(file).length === 0
    ? ""
    : ". Stripe's events are held back here, so `effects` must read what the request itself writes. The webhook's tables need no query";
}
