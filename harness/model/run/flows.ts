/**
 * A flow is a request, such as a checkout, together with the earlier requests whose values or rows it needs. A trial
 * runs a second customer's whole flow between two requests of the first customer's flow. These types are plain data, so
 * that the history can store them.
 */

import type { StoredEdit } from "./rivals.ts";

/**
 * Describes the second customer in a trial that interleaves the requests of two customers. It refers to recorded
 * requests by name, so it stays valid when the test is recorded again.
 */
export interface SecondCustomer {
  /** The earlier requests that this customer repeats, such as a sign-up, or the creation of an invoice. */
  readonly setup: readonly string[];
  /**
   * Which recorded values this customer replaces with new ones, besides keys and ids: none, the values that identify a
   * person (such as an email address), or all texts that the service stores.
   */
  readonly renews: "nothing" | "person" | "texts";
  /** The name of a recorded request. This customer sends the same credentials as that request. */
  readonly customerOf?: string;
}

export interface FlowPlan {
  readonly steps: readonly string[];
  readonly second: SecondCustomer;
  /** How many of its `steps` the first customer sends before the second customer sends all of its requests. */
  readonly split: number;
  readonly edit?: StoredEdit;
}

/** The result of interleaving the requests of two customers, compared with serving one customer after the other. */
export interface FlowEnd {
  /**
   * How many of the two customers got their full effect, such as a booked seat. `inTurn` is the count when the second
   * customer started after the first had finished.
   */
  readonly booked: { readonly interleaved: number; readonly inTurn: number };
  /**
   * The columns in which both customers got the same value, although they get different values without interleaving.
   */
  readonly doubled: readonly string[];
  /**
   * Describes a possible defect that only the owner can confirm, such as an equal value that may be a price. The run
   * asks about it.
   */
  readonly doubt?: string;
  /**
   * Set if both customers seemed to succeed, but the service refused a later request of one of them. It holds that
   * request's route. The service has then caught the conflict, so the trial does not fail.
   */
  readonly refusedLaterBy?: string;
  /** The route that reads the data which the customer's last request later writes, such as a check of the stock. */
  readonly early: string;
}

/**
 * Says what went wrong when the requests of two flows were interleaved, or returns undefined if nothing did.
 * It says "clients", because one user may have sent both flows.
 */
export function breachOfFlows({ booked, doubled, refusedLaterBy, early }: FlowEnd): string | undefined {
  if (refusedLaterBy !== undefined) return undefined;
  if (booked.interleaved > booked.inTurn)
    return `two clients both succeed after ${early}, although only one does if they take turns`;
  if (doubled.length > 0) return `two clients get the same ${doubled.join(" and ")} after ${early}`;
  return undefined;
}
