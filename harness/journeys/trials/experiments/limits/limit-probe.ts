/** The interface of the search for limits: the numbers that it may change ("dials"), and a way to try one setting. */

import type { StoredEdit } from "../../../../model/run/rivals.ts";
import type { Room, Scale } from "./edge.ts";

export type Positions = StoredEdit["positions"];

/** The id of a switch. At position 1, copied rows belong to the first request's customer and object. */
export const OWN_ROWS = "own rows";

export interface Dial extends Scale {
  readonly id: string;
}

/** A number, sum, or count that the requests change. Position n simulates n earlier requests. */
export interface Gauge extends Dial {
  /** A negative position at which both requests are accepted. A count of rows has no such position. */
  readonly refill?: number;
  /** Whether a recorded request moves this gauge back without changing another one, as a deposit does. */
  readonly isRefilled?: boolean;
  /** Whether a statement computes this sum or count. */
  readonly isTotalled?: boolean;
  /** Whether a statement reads these rows, so that the code may count them. */
  readonly isRead?: boolean;
  /** Whether the copied rows belong to neither request's owner. `OWN_ROWS` overrides that. */
  readonly hasOtherOwner?: boolean;
}

/** A number that the requests only read, such as a quota. Each position lowers it by 1. */
export interface Ceiling extends Dial {
  /** Whether a gauge at this position may have reached this ceiling. */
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
   * The sets of rows that the requests end or delete. Each position removes one more. `hasMore`: some are left at the
   * end.
   */
  readonly remainders?: readonly (Gauge & { readonly hasMore: boolean })[] | undefined;
  /** The amounts that the client sends. Each position adds the recorded amount once more. */
  readonly amounts: readonly Dial[];
  /** Whether both requests succeed one after the other in the recorded state. */
  readonly hasRoom: boolean;
  /** Whether the requests may check a value that they change, and that no gauge covers. */
  readonly mayHideGauge: boolean;
  room(setting: Setting): Promise<Room>;
  /** Sends a short series, and counts the requests before the first refusal. Infinity if none is refused. */
  repeat?(setting: Setting): Promise<number>;
}

export interface Found {
  readonly limits: readonly Limit[];
  /** The dials that reached their last position without a refusal. */
  readonly free: readonly string[];
  /** The gauges that may still have an undiscovered limit. */
  readonly open: readonly string[];
  /** The position at which each gauge reached its limit. */
  readonly stops: Positions;
}

export function turnedTo(dials: readonly Dial[], position: number): Positions {
  return Object.fromEntries(dials.map(({ id, reach }) => [id, Math.min(position, reach)]));
}
