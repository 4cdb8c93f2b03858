/** The types of the search for limits: the numbers that the search may change, and how it tries a set of values. */

import type { StoredEdit } from "../../../../model/run/rivals.ts";
import type { Room, Scale } from "./edge.ts";

export type Positions = StoredEdit["positions"];

/** The id of an option of the search. If it is 1, the rows that the search adds belong to the first request's owner. */
export const OWN_ROWS = "own rows";

export interface Dial extends Scale {
  readonly id: string;
}

/**
 * A value that the requests change, such as a balance or a count of bookings. Position n simulates n earlier requests.
 */
export interface Gauge extends Dial {
  /** A negative position that adds enough for both requests, as a deposit does. A count of rows has none. */
  readonly refill?: number;
  /** Whether a recorded request moves only this number in the opposite direction, as a deposit does for a balance. */
  readonly isRefilled?: boolean;
  /** Whether a statement computes this sum or count. */
  readonly isTotalled?: boolean;
  /** Whether a statement reads these rows, so that the code may count them. */
  readonly isRead?: boolean;
  /** Whether the rows that the search adds belong to neither request's customer. `OWN_ROWS` changes that. */
  readonly hasOtherOwner?: boolean;
}

/** A number that the requests only read, such as a quota. Each position lowers it by 1. */
export interface Ceiling extends Dial {
  /** Whether this many simulated requests may have used up this number, such as a quota. */
  isReachedAt(position: number): boolean;
}

export interface Setting {
  readonly amount?: { readonly id: string; readonly position: number };
  readonly stored?: Positions;
}

/** A state in which only one of the two requests is accepted. */
export interface Limit extends Setting {
  /** How many real requests are sent first, to reach the limit. */
  readonly repeats?: number;
}

export interface LimitProbe {
  readonly gauges: readonly Gauge[];
  readonly ceilings: readonly Ceiling[];
  /**
   * The sets of rows that the requests make smaller, such as a team's admins.
   * Each position removes one more row. `hasMore` is true if rows are still left at the last position.
   */
  readonly remainders?: readonly (Gauge & { readonly hasMore: boolean })[] | undefined;
  /** The amounts that the client sends. Each position adds the recorded amount once more. */
  readonly amounts: readonly Dial[];
  /** Whether both requests succeed one after the other in the recorded state. */
  readonly hasRoom: boolean;
  /** Whether the requests may check a value that the search cannot edit, such as a running balance in each row. */
  readonly mayHideGauge: boolean;
  room(setting: Setting): Promise<Room>;
  /** Sends a short series, and counts the requests before the first refusal. Infinity if none is refused. */
  repeat?(setting: Setting): Promise<number>;
}

export interface Found {
  readonly limits: readonly Limit[];
  /** The ids of the numbers that the search changed as far as it could, without causing a refusal. */
  readonly free: readonly string[];
  /** The ids of the numbers that may have a limit which the search could not reach. */
  readonly open: readonly string[];
  /** For each number with a limit, such as a balance: the position at which the search reached that limit. */
  readonly stops: Positions;
}

export function turnedTo(dials: readonly Dial[], position: number): Positions {
  return Object.fromEntries(dials.map(({ id, reach }) => [id, Math.min(position, reach)]));
}
