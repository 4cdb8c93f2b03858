/** Decides for each stored number how far the search for limits may change it, and where a limit is likely. */

import { grouped } from "../../../../core/grouped.ts";
import { rounded } from "../../../../core/rounded.ts";
import type { TableState } from "../../../../model/run/store-state.ts";
import { rowsOf } from "../../../../model/run/table-state.ts";
import type { Counter, Quota } from "./limit-probe.ts";
import { addsUncopiedRows, type Changes, type Move, numberIn, numbersOf } from "./moves.ts";
import type { ReadColumn, StoredNumbers } from "./stored-edits.ts";
import { isLength } from "./stored-lists.ts";

type Tables = ReadonlyMap<string, TableState>;

/**
 * How far the search raises a number or a count of rows. The values still fit a 32-bit column and `numeric(10, 2)`.
 * The search goes further if the database already holds a larger number.
 */
export const REACH = { whole: 1_100_000_000, decimal: 90_000_000, rows: 1_024, countedRows: 10_240 };
const ROUND = Array.from({ length: 10 }, (_, digits) => [1, 2, 2.5, 3, 5].map((one) => one * 10 ** digits)).flat();
/** The maximum values of common column types. */
const OVERFLOWS = [127, 255, 9_999.99, 32_767, 65_535, 999_999.99, 99_999_999.99, 2 ** 31 - 1];
/**
 * In a table with at most this many rows, the search for limits considers every row as a possible quota or maximum.
 * In a larger table, it considers only the rows that the two racing requests refer to, directly or by foreign keys.
 */
const SMALL_TABLE_ROWS = 50;
/**
 * A stored maximum, such as a quota, also explains a refusal that comes up to 5% before the maximum is reached.
 * Rows in other tables may use up a part of the same quota.
 */
const NEAR = 1.05;
/**
 * The search lowers a stored maximum, such as `max_seats`, only if it is at least this large.
 * A smaller number may be a status code. If it is a real maximum, adding rows to a table reaches it quickly anyway.
 */
const QUOTA_MIN = 10;

/** Builds the search range for one number, such as a balance. `learned` has the limits that earlier searches found. */
export function counterOf(
  moves: readonly [Move, ...Move[]],
  { read, grain }: StoredNumbers,
  facts: { readonly tables: Tables; readonly isTotalled: boolean; readonly learned: readonly number[] },
): Counter {
  const [{ id, kind, row, column, step }] = moves;
  const stored = [...new Set(read.flatMap(({ values }) => [...values.values()].map(Math.abs)))];
  const starts = moves.map((move) => ({ move, level: levelOf(move, facts.tables) }));
  const marksAt = (ends: readonly number[]) =>
    starts.flatMap(({ move: { step, theirStep }, level }) =>
      ends.map((end) =>
        Math.floor(rounded((rounded(end - level, level) / step - Math.max(1, theirStep / step)) / grain)),
      ),
    );
  const signed = (ends: readonly number[]) => marksAt([...ends, ...ends.map((end) => -end)]);
  const overflows = signed(OVERFLOWS).flatMap((one) => [one - 1, one]);
  const marks = [marksAt([0, ...facts.learned]), signed(stored), signed(ROUND), overflows];
  const { isTotalled } = facts;
  if (kind === "count" || isLength(column))
    return {
      id,
      marks,
      isTotalled,
      reach: Math.ceil(REACH[isTotalled ? "countedRows" : "rows"] / moves.length / step / grain),
    };
  const usual = REACH[row.table.types?.[column] === "decimal" ? "decimal" : "whole"];
  const end = stored.reduce((most, one) => Math.max(most, 1.1 * one), usual);
  const requests = starts.map(({ move: { step }, level }) => {
    const [size, start] = [Math.abs(step), level * Math.sign(step)];
    // A few requests with such a large amount would overflow a 32-bit column, so this column must be a wider type.
    // The search may therefore raise the number beyond its usual maximum.
    const isHuge = size > end / 10;
    return (Math.max(end, 2 * start, isHuge ? REACH.rows * size : 0) - start) / size;
  });
  const refill = -Math.ceil(Math.max(...moves.map(({ step, theirStep }) => 1 + Math.abs(theirStep / step))) / grain);
  return { id, marks, isTotalled, refill, reach: Math.min(Math.ceil(Math.min(...requests) / grain), 2 ** 50) };
}

/**
 * Returns the current value of a number, sum, or count.
 * A sum or a count is a guess, because only the service knows which rows it includes.
 */
export function levelOf({ kind, row, column }: Move, tables: Tables): number {
  if (kind === "cell") return numberIn(row.before, column);
  const { key, types = {} } = row.table;
  const owners = Object.keys(types).filter((one) => types[one] === "id" && key.join() !== one);
  return rowsOf(tables.get(row.place))
    .filter((other) => owners.every((one) => other[one] === row.after?.[one]))
    .reduce((sum, other) => sum + (kind === "count" ? 1 : numberIn(other, column) || 0), 0);
}

export function quotasOf({ read, moves, grain, changes }: StoredNumbers, tables: Tables): readonly Quota[] {
  const least = addsUncopiedRows(changes) ? 2 : QUOTA_MIN;
  const spans = moves.map(({ kind, row, column, step, theirStep }) => {
    const rows = kind === "cell" ? [row.before] : rowsOf(tables.get(row.place));
    const used = rows.reduce((sum, one) => sum + (kind === "count" ? 1 : Math.abs(numberIn(one, column)) || 0), 0);
    const isFunds = kind === "cell" && step < 0;
    return { step: Math.abs(step) * grain, width: (isFunds ? 0 : used) + Math.abs(step) + Math.abs(theirStep) };
  });
  return read.flatMap(({ id, place, column, values }) => {
    const most = Math.max(...values.values());
    if (most < least || moves.some((move) => move.row.place === place && move.column === column)) return [];
    const isReachedAt = (offset: number): boolean =>
      spans.some(({ step, width }) =>
        [...values.values()].some((value) => value >= step * offset && value <= NEAR * step * offset + width),
      );
    return { id, reach: Math.floor(most - 1), marks: [[1], ROUND.map((one) => Math.floor(most - one))], isReachedAt };
  });
}

/**
 * Lists the numeric columns in `tables` that the requests may read as limits. `sent` has the values in the requests.
 */
export function readColumnsOf(tables: Tables, changes: Changes, sent: readonly string[]): readonly ReadColumn[] {
  const written = [...changes.ours, ...changes.theirs].flatMap(({ before, after }) =>
    Object.values(after ?? before ?? {}),
  );
  const ids = new Set([...sent, ...written]);
  for (const id of ids)
    for (const { rows } of tables.values()) for (const cell of Object.values(rows.get(id ?? "") ?? {})) ids.add(cell);
  const cells = [...tables].flatMap(([place, table]) =>
    [...(table.rows.size > SMALL_TABLE_ROWS ? ids : table.rows.keys())].flatMap((row) =>
      [...numbersOf(table, table.rows.get(row ?? ""), changes.atMs)].map(([column, value]) => ({
        place,
        column,
        row,
        value,
      })),
    ),
  );
  return [...grouped(cells, ({ place, column }) => `${place}.${column}`)].map(([id, some]) => {
    const [{ place, column }] = some;
    return { id, place, column, values: new Map(some.map(({ row, value }) => [row ?? "", value])) };
  });
}

/**
 * Returns the search's step size, as a fraction of the first request's amount. One step is the smaller of the two
 * requests' amounts. For payments of 100 and 25, the result is 0.25.
 */
export function grainOf(ours: readonly Move[], theirs: readonly Move[]): number {
  const amountsIn = (moves: readonly Move[]) => moves.filter(({ kind }) => kind !== "count");
  const apart = amountsIn(theirs).filter(({ theirStep }) => theirStep === 0);
  const shares = amountsIn(ours).flatMap(({ step, theirStep }) =>
    theirStep === 0 ? apart.map((other) => Math.abs(other.step / step)) : theirStep / step,
  );
  return Math.min(1, ...shares.filter((share) => share > 0));
}
