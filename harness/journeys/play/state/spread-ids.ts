/**
 * In a new database, user 1, order 1, and a quantity of 1 are the same number. So each table counts from a number of its
 * own before the recording: the first order is 10713, and the first user 12713. An id then names its row by itself.
 */
import type { Checkpoint, IdSpread } from "./checkpoint.ts";

/** Ids begin above this, and so above usual counts, codes, and years. */
const FLOOR_STEP = 10_000;
/** Leaves room for the 1,000 ids that some clean plays skip. */
const IDS_PER_TABLE = 2_000;
/** Keeps the ids away from round amounts. */
const OFFSET = 713;
/** A larger counter is distinct already. Moving the others above it could overflow their columns. */
const COUNTER_MAX = 1_000_000;

/** The same schema and seed give the same ids. Returns undefined if no table has a counter that can move. */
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

/** The table that has issued this id after its counter was moved. */
export function tableOfSpreadId({ spread, states }: Checkpoint, id: string | null | undefined): string | undefined {
  if (!id || spread === undefined || !(Number(id) > spread.floor)) return undefined;
  return [...spread.usualFirsts.keys()].find((table) => states.some(({ tables }) => tables.get(table)?.rows.has(id)));
}

/** Such a number is no amount, however large it is. */
export function isSpreadId(checkpoint: Checkpoint, value: string | null | undefined): boolean {
  return tableOfSpreadId(checkpoint, value) !== undefined;
}
