/** The messages that a trial sends ("members"), and the object that they are about. */

import type { TrialPlan, Variant } from "../../model/run/trial-plan.ts";
import type { KnownResponses } from "../../model/target/known-responses.ts";
import type { HttpRequest, Outcome } from "../../model/target/operation.ts";
import type { Values } from "../../model/target/payload-format.ts";

export interface Member {
  readonly name: string;
  /** The member's endpoint in the history. Default: `name`. */
  readonly endpoint?: string;
  /**
   * How the member is delivered. Only a 2xx acknowledges a webhook or queue message. A `request` may also be
   * redirected, and is not retried after a 4xx.
   */
  readonly way: "webhook" | "queue" | "request";
  /** The member is the request that begins a flow. */
  readonly isOpening?: boolean;
  /** The caller whose headers and token the member carries. */
  readonly caller?: string;
  /** Set if the member is a shell command instead of a request. */
  readonly command?: string;
  /** What the member's responses mean. Set only for a member without a key. */
  readonly responses?: KnownResponses;
  /** Builds the message right before each send. Returns null if the member has no such variant. */
  message(object: Pick<RelatedObject, "marker" | "values">, variant: Variant): Message | null;
}

export interface Message {
  readonly request: HttpRequest;
  /** The event id or idempotency key. It is the same in every delivery of this member for this object. */
  readonly id: string | null;
}

export interface RelatedObject {
  readonly marker: string;
  readonly plan: TrialPlan;
  values: Values;
  /** The response to the request that begins a flow. */
  readonly response: Outcome | undefined;
}
