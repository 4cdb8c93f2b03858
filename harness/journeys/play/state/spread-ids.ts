/**
 * Gives each table its own range of ids. In a new database, user 1, order 1, and a quantity of 1 are the same number.
 * So before the recording, each id counter is moved: the first order gets 10713, and the first user 12713. An id then
 * identifies its row.
 */
import type { Checkpoint, IdSpread } from "./checkpoint.ts";

/** The id ranges begin above a multiple of this number, so that no id equals a typical count, code, or year. */
const FLOOR_STEP = 10_000;
/** The size of each table's range of ids. Some baseline runs advance each counter by 1,000, and must stay in range. */
const IDS_PER_TABLE = 2_000;
/** Added to the first id of each range, so that an id does not equal a round amount such as 10000. */
const OFFSET = 713;
/**
 * An id counter at or above this value stays unchanged, because its ids are already easy to tell from other numbers.
 * The other tables' counters are not raised above such a counter, because their columns could overflow.
 */
const COUNTER_MAX = 1_000_000;

/**
 * Returns the checkpoint with a separate id range for each table, or undefined if it has no id counter that can be
 * raised. The result is deterministic.
 */
export function withSpreadIds(start: Checkpoint): Checkpoint | undefined {
  const movable = start.states.flatMap(({ counters, idTables = [] }) =>
    [...idTables]
      .map(([counter, table]) => ({ counter, table, next: Number(counters.get(counter)) }))
      .filter(({ next }) => next < COUNTER_MAX),
  );
  if (movable.length === 0) return undefined;
  const floor = FLOOR_STEP * Math.ceil(Math.max(1, ...movable.map(({ next }) => next)) / FLOOR_STEP);
  const firsts = new Map(movable.map(({ counter }, at) => [counter, BigInt(floor + at * IDS_PER_TABLE + OFFSET)]));
  const states = start.states.map((state) => ({
    ...state,
    counters: new Map([...state.counters].map(([name, next]) => [name, firsts.get(name) ?? next])),
  }));
  const spread: IdSpread = { floor, usualFirsts: new Map(movable.map(({ table, next }) => [table, next])) };
  return { ...start, states, spread };
}

/** Returns the table that has a row with this id. Works only for ids from the ranges that `withSpreadIds` assigned. */
export function tableOfSpreadId({ spread, states }: Checkpoint, id: string | null | undefined): string | undefined {
  if (!id || spread === undefined || !(Number(id) > spread.floor)) return undefined;
  return [...spread.usualFirsts.keys()].find((table) => states.some(({ tables }) => tables.get(table)?.rows.has(id)));
}

/** Whether a number is the id of a row in a range that `withSpreadIds` assigned. It is then not an amount. */
export function isSpreadId(checkpoint: Checkpoint, value: string | null | undefined): boolean {
  return tableOfSpreadId(checkpoint, value) !== undefined;
}
