/** A message that follows the request of an operation. What its handler writes belongs to that operation. */

import { meantStatus } from "../../model/target/inner-error.ts";
import type { HttpRequest, Outcome, Responded } from "../../model/target/operation.ts";

export interface FollowUp {
  /** The type of the Stripe event, or the name of the group member. */
  readonly name: string;
  readonly ids: readonly string[];
  /** The caller whose token the message carries. Null for a webhook. */
  readonly caller: string | null;
  /** Called right before each send, so that each delivery is signed anew. */
  request(): HttpRequest;
}

/**
 * `ordered` has the webhook events and related requests, and `returns` the browser's requests for the return page. Each
 * list keeps its order, but either list may arrive first.
 */
export interface FollowUps {
  readonly ordered: readonly FollowUp[];
  readonly returns: readonly FollowUp[];
}

export const NO_FOLLOW_UPS: FollowUps = { ordered: [], returns: [] };

/** Only a 2xx acknowledges a webhook. A client or a browser also stops at a redirect. */
export function isAcknowledged({ caller }: FollowUp, outcome: Outcome): boolean {
  return outcome.kind === "responded" && outcome.status < (caller === null ? 300 : 400);
}

/**
 * Whether the service has refused a client's request. That can be correct, for example if the order is already paid.
 */
export function isRefusal({ caller }: FollowUp, outcome: Outcome): outcome is Responded {
  return caller !== null && outcome.kind === "responded" && meantStatus(outcome) < 500 && meantStatus(outcome) !== 429;
}
