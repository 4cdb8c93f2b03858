/**
 * Types for the search for limits. That search changes numbers, such as a stock, until the service accepts only one of
 * two requests. An "offset" says how far a number was changed, and 0 is the recorded value.
 */

import type { StoredEdit } from "../../../../model/run/rivals.ts";
import type { Headroom, Scale } from "./edge.ts";

export type Offsets = StoredEdit["positions"];

/**
 * The name of a flag in `Offsets`. To reach a limit, the search adds rows, such as bookings. If the flag is 1, those
 * rows belong to the customer who sends the first of the two racing requests.
 */
export const OWN_ROWS = "own rows";

export interface Parameter extends Scale {
  readonly id: string;
}

/**
 * A value that the requests change, such as a balance or a count of bookings.
 * Setting it to "offset" n gives it the value that it would have after n more such requests.
 */
export interface Counter extends Parameter {
  /**
   * The offset at which this value, such as a balance, is enough for both racing requests. It is negative, because
   * offset -2 undoes what two requests use up. Undefined for a count of rows.
   */
  readonly refill?: number;
  /** Whether the test has a request that only tops up this number, as a deposit does for a balance. */
  readonly isRefilled?: boolean;
  /** Whether one of the service's SQL statements computes this sum or count of rows. */
  readonly isTotalled?: boolean;
  /** For a count of rows: whether the service reads those rows, so that its code may count them. */
  readonly isRead?: boolean;
  /**
   * Whether the rows that the search adds, such as bookings, get a customer id that neither racing request uses.
   * With the flag `OWN_ROWS`, they get the id of the first request's customer instead.
   */
  readonly hasOtherOwner?: boolean;
}

/** A stored maximum that the requests only read, such as a quota. The search for limits lowers it in steps of 1. */
export interface Quota extends Parameter {
  /** Whether about `offset` requests would reach this maximum, which would explain a refusal after that many. */
  isReachedAt(offset: number): boolean;
}

export interface Setting {
  readonly amount?: { readonly id: string; readonly offset: number };
  readonly stored?: Offsets;
}

/** A state in which the service accepts either of two racing requests but not both, as with a stock of 1. */
export interface Limit extends Setting {
  /** How many requests are sent before the race, to bring the service to the limit without editing its data. */
  readonly repeats?: number;
}

export interface LimitProbe {
  readonly counters: readonly Counter[];
  readonly quotas: readonly Quota[];
  /**
   * The groups of rows that the requests shrink, such as a team's admins. The search removes rows to find a required
   * minimum. `hasMore` is true if the group has more rows than the search may remove.
   */
  readonly remainders?: readonly (Counter & { readonly hasMore: boolean })[] | undefined;
  /** The amounts in the request that the search may raise. At step 1, a recorded 10 becomes 20, and at step 2, 30. */
  readonly amounts: readonly Parameter[];
  /** Whether both requests succeed one after the other in the recorded state. */
  readonly hasHeadroom: boolean;
  /** Whether a limit may depend on a value that the search cannot edit, such as a ledger's running balance. */
  readonly mayHideCounter: boolean;
  headroom(setting: Setting): Promise<Headroom>;
  /** Sends similar requests one after another, and counts the accepted ones. Infinity if none is refused. */
  repeat?(setting: Setting): Promise<number>;
}

export interface Found {
  readonly limits: readonly Limit[];
  /** The ids of the numbers that the search changed as far as it could, without causing a refusal. */
  readonly free: readonly string[];
  /** The ids of the numbers that may have a limit which the search could not reach. */
  readonly open: readonly string[];
  /** For each number with a limit, such as a balance: how many steps from its recorded value that limit lies. */
  readonly stops: Offsets;
}

export function turnedTo(parameters: readonly Parameter[], offset: number): Offsets {
  return Object.fromEntries(parameters.map(({ id, reach }) => [id, Math.min(offset, reach)]));
}
