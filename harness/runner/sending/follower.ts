/** Adds to each request of a load's calibration what follows it in the load, such as Stripe's events. */
import type { sendOnce } from "../../burst/send-once.ts";
import type { Attempt, HttpRequest, Outcome } from "../../model/target/operation.ts";
import type { Cookies } from "./cookies.ts";

export interface Step {
  /** Null: it is a step of a caller's setup. */
  readonly marker: string | null;
  readonly caller: string;
  /** Those that the earlier steps have set. */
  readonly cookies: Cookies;
}

export interface Follower {
  afterStep(send: typeof sendOnce, step: Step): typeof sendOnce;
  around(
    sent: { readonly attempt: Attempt; readonly request: HttpRequest },
    send: () => Promise<Outcome>,
  ): Promise<Outcome>;
  /** Of the messages that have followed the operation with this marker, in one text. Undefined: none has. */
  idsOf(marker: string): string | undefined;
}
