/**
 * During a load's calibration, sends the follow-up messages of each request, such as Stripe's events, as the load will.
 */
import type { sendOnce } from "../../../http/burst/send-once.ts";
import type { Cookies } from "../../../http/cookies.ts";
import type { Attempt, HttpRequest, Outcome } from "../../../model/target/operation.ts";

export interface Step {
  /** Null for a step of a caller's setup. */
  readonly marker: string | null;
  readonly caller: string;
  /** The cookies that earlier steps have set. */
  readonly cookies: Cookies;
}

export interface Follower {
  afterStep(send: typeof sendOnce, step: Step): typeof sendOnce;
  around(
    sent: { readonly attempt: Attempt; readonly request: HttpRequest },
    send: () => Promise<Outcome>,
  ): Promise<Outcome>;
  /** The ids of the messages that followed the operation with this marker, as one text. Undefined if none followed. */
  idsOf(marker: string): string | undefined;
}
