/** Shifts the timestamps or the id counters of a checkpoint before it is written back to the stores. */
import type { StoreState } from "../../../model/run/store-state.ts";
import type { Checkpoint } from "./checkpoint.ts";
import { type TimeShift, withShiftedTimes } from "./stored-times.ts";

/** A timestamp further from now than this is taken for a business date, and not for the end of a lease. */
const LEASE_MS_MAX = 25 * 3_600_000;
const SKIPPED_IDS = 1_000n;

export interface ShiftedColumns {
  readonly mayMove?: TimeShift["moves"];
  /** Columns that move by the same time in the other direction. `mayMove` must refuse them. */
  readonly advancedTimes?: ReadonlySet<string> | undefined;
}

/** Adds `seconds` to the timestamps that were stored after the checkpoint `since`, except those in `namedTimes`. */
export function shiftedStates(
  { states, atMs }: Checkpoint,
  since: Checkpoint,
  seconds: number,
  namedTimes: ReadonlySet<number>,
  { mayMove = () => true, advancedTimes }: ShiftedColumns = {},
): readonly StoreState[] {
  const isNear = (ms: number): boolean =>
    Math.abs(ms - atMs) < Math.max(LEASE_MS_MAX, -seconds * 1000) && !namedTimes.has(ms);
  return states.map((state, at) => {
    const shift = { seconds, since: since.states[at], isDeep: seconds < 0 };
    const shifted = withShiftedTimes(state, { ...shift, moves: (ms, site) => isNear(ms) && mayMove(ms, site) });
    if (!advancedTimes?.size) return shifted;
    const moves = (ms: number, site: string): boolean => isNear(ms) && advancedTimes.has(site);
    return withShiftedTimes(shifted, { ...shift, seconds: -seconds, moves });
  });
}

export function withSkippedIds(state: StoreState): StoreState {
  return { ...state, counters: new Map([...state.counters].map(([name, next]) => [name, next + SKIPPED_IDS])) };
}
