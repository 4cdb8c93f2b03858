/** Says which of Stripe's events a run or a load does not send. */
import type { TargetFile } from "../../model/target/target.ts";
import { webhooksOf } from "../../model/target/target-dependencies.ts";
import type { Stage } from "../stage.ts";

export function webhookNotes({ target, running }: Stage): readonly string[] {
  if (webhooksOf(target.file).length === 0) return [];
  return running.dependencies?.thread === undefined
    ? [
        "these operations get Stripe's events only during `setup`: the part `related` of `idemproof run` tests the webhook",
      ]
    : ["a load sends none of Stripe's events, and no customer pays: `idemproof run` tests the webhook"];
}

/** For a request whose effect is missing. */
export function webhookHint(file: TargetFile): string {
  return webhooksOf(file).length === 0
    ? ""
    : ". Stripe's events are held back here, so `effects` must read what the request itself writes. The webhook's tables need no query";
}
