/** Shifts the timestamps or the id counters of a checkpoint before it is written back to the stores. */
import type { StoreState } from "../../../model/run/store-state.ts";
import { isInRedis } from "../../../model/run/writes.ts";
import type { Checkpoint } from "./checkpoint.ts";
import { type TimeShift, withShiftedTimes } from "./stored-times.ts";

/** A timestamp further from now than this is taken for a business date, and not for the end of a lease. */
const LEASE_MS_MAX = 25 * 3_600_000;
/** How many ids a counter skips. One that is not in `idTables` skips fewer, as its range may be only 1 to 127. */
const SKIPPED_IDS = { wide: 1_000n, other: 10n };

/** Adds `seconds` to the timestamps that were stored after the checkpoint `since`, except those in `namedTimes`. */
export function shiftedStates(
  { states, atMs }: Checkpoint,
  since: Checkpoint,
  seconds: number,
  namedTimes: ReadonlySet<number>,
  mayMove?: TimeShift["moves"],
): readonly StoreState[] {
  // The expiry of a Redis key is never a business date.
  const isExpiry = (site: string) => mayMove !== undefined && isInRedis({ table: site }) && site.endsWith(".expires");
  const moves = (ms: number, site: string): boolean =>
    (isExpiry(site) || Math.abs(ms - atMs) < Math.max(LEASE_MS_MAX, -seconds * 1000)) &&
    !namedTimes.has(ms) &&
    (mayMove?.(ms, site) ?? true);
  const isDeep = seconds < 0 || mayMove !== undefined;
  return states.map((state, at) => withShiftedTimes(state, { seconds, since: since.states[at], isDeep, moves }));
}

export function withSkippedIds(state: StoreState): StoreState {
  const skipOf = (name: string): bigint => SKIPPED_IDS[state.idTables?.has(name) ? "wide" : "other"];
  return { ...state, counters: new Map([...state.counters].map(([name, next]) => [name, next + skipOf(name)])) };
}
