/**
 * A flow is a request with the earlier requests whose values or rows it needs. These types are plain data for the
 * history.
 */

import type { StoredEdit } from "./rivals.ts";

/** The customer who sends the second flow. It refers to requests by name, so it also works on a new recording. */
export interface SecondCustomer {
  /** The earlier requests that this customer repeats, such as a sign-up, or the creation of an invoice. */
  readonly setup: readonly string[];
  /** Which values are replaced besides keys and ids: none, those that identify a person, or all stored texts. */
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
  /** How many of the two flows had their full effect, when interleaved and when run one after the other. */
  readonly booked: { readonly interleaved: number; readonly inTurn: number };
  /** The columns in which the interleaved flows stored the same value, while sequential flows store different ones. */
  readonly doubled: readonly string[];
  /** A possible defect that no column name confirms. It prevents a tick, but causes no failure. */
  readonly doubt?: string;
  /** The route that refused one of the flows after that flow had already taken effect. */
  readonly refusedLaterBy?: string;
  /** The route of the flow's early step, which reads what the last step writes. */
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
