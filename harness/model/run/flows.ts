/** A flow is a request with the earlier requests whose values or rows it needs. These types are plain data for the history. */

import type { StoredEdit } from "./rivals.ts";

/** Who sends the second flow. It names requests of the recording, so it works on each new recording too. */
export interface SecondCustomer {
  /** The requests before the flow that it sends again, such as a sign-up, or the creation of its own invoice. */
  readonly setup: readonly string[];
  /** What it renews besides its keys and ids: nothing, what names a person, or also each other stored text. */
  readonly renews: "nothing" | "person" | "texts";
  /** The request whose credentials it uses. */
  readonly customerOf?: string;
}

export interface FlowPlan {
  readonly steps: readonly string[];
  readonly second: SecondCustomer;
  /** So many steps of the first flow come before the whole second flow. */
  readonly split: number;
  readonly edit?: StoredEdit;
}

/** What two interleaved flows have done, compared with both in turn. */
export interface FlowEnd {
  /** How many flows have booked what they book alone. */
  readonly booked: { readonly interleaved: number; readonly inTurn: number };
  /** The columns in which both have stored one value, and two in turn. */
  readonly doubled: readonly string[];
  /** What may be wrong, although no name of a column says so. It allows neither a failure nor a tick. */
  readonly doubt?: string;
  /** The route that has refused one of the flows after its booking. */
  readonly refusedLaterBy?: string;
  /** The route of the early step. */
  readonly early: string;
}

/** Describes what is wrong. Undefined if the flows have ended rightly. */
export function breachOfFlows({ booked, doubled, refusedLaterBy, early }: FlowEnd): string | undefined {
  if (refusedLaterBy !== undefined) return undefined;
  if (booked.interleaved > booked.inTurn) return `two customers both book after ${early}, where only one can in turn`;
  if (doubled.length > 0) return `two customers get the same ${doubled.join(" and ")} after ${early}`;
  return undefined;
}
