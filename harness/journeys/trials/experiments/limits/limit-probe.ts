/** All that the search for limits knows about two requests: the dials that it may turn, and a way to try a setting. */

import type { StoredEdit } from "../../../../model/run/rivals.ts";
import type { Room, Scale } from "./edge.ts";

export type Positions = StoredEdit["positions"];

/** With this position at 1, copies of a row belong to the customer and the object of the first request. */
export const OWN_ROWS = "own rows";

export interface Dial extends Scale {
  readonly id: string;
}

/** Something that the requests move. Equal positions of all gauges stand for the same number of earlier requests. */
export interface Gauge extends Dial {
  /** The position below 0 that makes room for both requests. A count of rows has none. */
  readonly refill?: number;
  /** A recorded request moves this gauge back, and no other one. */
  readonly isRefilled?: boolean;
  /** A statement computes this sum or count. */
  readonly isTotalled?: boolean;
  /** A statement reads these rows, so the code may count them. */
  readonly isRead?: boolean;
  /** Its copies of rows belong to neither request, unless `OWN_ROWS` is set. */
  readonly hasOtherOwner?: boolean;
}

/** A number that the requests only read. Each position lowers it by 1. */
export interface Ceiling extends Dial {
  /** Whether a gauge at this position may have reached the number. */
  isReachedAt(position: number): boolean;
}

export interface Setting {
  readonly amount?: { readonly id: string; readonly position: number };
  readonly stored?: Positions;
}

/** A state with room for one request. */
export interface Limit extends Setting {
  /** The number of real requests that come first. */
  readonly repeats?: number;
}

export interface LimitProbe {
  readonly gauges: readonly Gauge[];
  readonly ceilings: readonly Ceiling[];
  /** The rows that the requests end or delete. Each position takes away one more. `hasMore`: some remain at its reach. */
  readonly remainders?: readonly (Gauge & { readonly hasMore: boolean })[] | undefined;
  /** The numbers that the client sends. Each position adds one step of the gauges. */
  readonly amounts: readonly Dial[];
  /** Whether both requests work in turn in the recorded state. */
  readonly hasRoom: boolean;
  /** Whether the requests may check something that they move, and that is no gauge. */
  readonly mayHideGauge: boolean;
  room(setting: Setting): Promise<Room>;
  /** Sends a short series, and counts the requests before the first refusal. Infinity if none is refused. */
  repeat?(setting: Setting): Promise<number>;
}

export interface Found {
  readonly limits: readonly Limit[];
  /** The dials that were turned to their end without a refusal. */
  readonly free: readonly string[];
  /** The gauges behind which a limit may still hide. */
  readonly open: readonly string[];
  /** The position at which each gauge has met its limit. */
  readonly stops: Positions;
}

export function turnedTo(dials: readonly Dial[], position: number): Positions {
  return Object.fromEntries(dials.map(({ id, reach }) => [id, Math.min(position, reach)]));
}
