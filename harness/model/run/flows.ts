/**
 * A flow is a request, such as a checkout, together with the earlier requests whose values or rows it needs. A trial
 * runs a second customer's whole flow between two requests of the first customer's flow. These types are plain data, so
 * that the history can store them.
 */

import type { StoredEdit } from "./rivals.ts";

/**
 * Describes the customer who sends the second of two interleaved flows. It refers to recorded requests by name, so it
 * stays valid when the test is recorded again.
 */
export interface SecondCustomer {
  /** The earlier requests that this customer repeats, such as a sign-up, or the creation of an invoice. */
  readonly setup: readonly string[];
  /**
   * Which recorded values this customer replaces with new ones, besides keys and ids: none, the values that identify a
   * person (such as an email address), or all texts that the service stores.
   */
  readonly renews: "nothing" | "person" | "texts";
  /** The request whose credentials this customer uses. */
  readonly customerOf?: string;
}

export interface FlowPlan {
  readonly steps: readonly string[];
  readonly second: SecondCustomer;
  /** How many steps of the first flow run before the whole second flow. */
  readonly split: number;
  readonly edit?: StoredEdit;
}

/** The result of two interleaved flows, compared with running them one after the other. */
export interface FlowEnd {
  /**
   * How many of the two flows had their full effect, such as a booked seat. `inTurn` is the count when they ran one
   * after the other.
   */
  readonly booked: { readonly interleaved: number; readonly inTurn: number };
  /** The columns in which the interleaved flows stored the same value, while sequential flows store different ones. */
  readonly doubled: readonly string[];
  /**
   * Describes a possible defect that rests on weak evidence, such as an equal value in a column whose name does not
   * suggest unique values. The scorecard cell then neither passes nor fails.
   */
  readonly doubt?: string;
  /**
   * Set if a later request of one flow was refused after both flows seemed to succeed. It holds that request's route.
   * The service has then caught the conflict, so the trial does not fail.
   */
  readonly refusedLaterBy?: string;
  /** The route of the flow's earlier request that reads what its last request writes, such as a check of the stock. */
  readonly early: string;
}

/** Describes what is wrong with two interleaved flows. Returns undefined if they ended correctly. */
export function breachOfFlows({ booked, doubled, refusedLaterBy, early }: FlowEnd): string | undefined {
  if (refusedLaterBy !== undefined) return undefined;
  if (booked.interleaved > booked.inTurn)
    return `two customers both book after ${early}, although there is room for only one`;
  if (doubled.length > 0) return `two customers get the same ${doubled.join(" and ")} after ${early}`;
  return undefined;
}
