/**
 * Finds the numbers that the first of two racing requests changes when it runs alone: a number in one row, such as a
 * stock, or the sum or count of a table's rows, such as the number of bookings.
 */

import { grouped } from "../../../../core/grouped.ts";
import { rounded } from "../../../../core/rounded.ts";
import { isId } from "../../../../http/actions/origins.ts";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { Row, TableState } from "../../../../model/run/store-state.ts";
import { FILE_TABLE, isInRedis } from "../../../../model/run/writes.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import { grownLists, isLength, listsOf } from "./stored-lists.ts";

/**
 * The rows that two requests change: the first alone (`ours`), the second alone (`theirs`), and one after the other
 * (`both`). `both` is undefined if one request is refused in that sequence.
 */
export interface Changes {
  readonly ours: readonly ChangedRow[];
  readonly theirs: readonly ChangedRow[];
  readonly both: readonly ChangedRow[] | undefined;
  readonly atMs: number;
  /** The index of the store that has this table. */
  storeOf(place: string): number;
}

export interface Move {
  readonly kind: "cell" | "sum" | "count";
  /** The name of the changed value, such as `falling products.stock`. Equal changes of several rows share one name. */
  readonly id: string;
  readonly row: ChangedRow;
  /** The changed column. It is empty for a count of rows. */
  readonly column: string;
  readonly step: number;
  /** By how much the second request changes the same value. */
  readonly theirStep: number;
}

/** A number within 2% of the current Unix time is treated as a timestamp, and not as a quantity. */
const NEAR_NOW = 0.02;

export function movesOf(changes: Changes): readonly Move[] {
  return [...grouped(changes.ours, ({ place }) => place).values()].flatMap((rows) => {
    const cells = rows.flatMap((row) => cellMovesOf(row, changes));
    const added = rows.filter(({ before }) => !before);
    // Usually inserted rows raise a sum or a count, but updated rows can too: approving an expense raises the sum of
    // approved expenses. Use them if the request inserts nothing here, and both requests change no common number.
    const counted = added.length > 0 || cells.some(({ theirStep }) => theirStep !== 0) ? added : rows;
    return [...cells, ...counted.flatMap((row) => rowMovesOf(row, changes))];
  });
}

function cellMovesOf(row: ChangedRow, { theirs, both, atMs }: Changes): readonly Move[] {
  const same = (rows: readonly ChangedRow[]) => rows.find(({ place, id }) => place === row.place && id === row.id);
  return [...numbersOf(row.table, row.before, atMs).keys(), ...grownLists(row).keys()].flatMap((column) => {
    const [step, theirStep] = [stepIn(row, column), stepIn(same(theirs), column)];
    // Keep a column only if the two requests' changes add up, as two debits of a balance do.
    // This excludes a numeric status, which both requests set to the same value.
    const addsUp = both ? rounded(step + theirStep) === stepIn(same(both), column) : theirStep !== 0;
    const id = `${step > 0 ? "rising" : "falling"} ${row.place}.${column}`;
    return step !== 0 && addsUp ? { kind: "cell", id, row, column, step, theirStep } : [];
  });
}

function rowMovesOf(row: ChangedRow, changes: Changes): readonly Move[] {
  const { place, table, after } = row;
  const isShared = isSharedRow(row, changes);
  // The search can add rows only to a database table. Redis keys and files have no `types`.
  if (!after || (isShared && row.before) || !table.types) return [];
  const theirs = changes.theirs.filter((one) => one.place === place && one.after);
  const sums = [...numbersOf(table, after, changes.atMs)].flatMap(([column, step]): Move | [] => {
    const steps = theirs.map((one) => numberIn(one.after, column) || 0);
    const theirStep = steps.find((one) => one * step > 0) ?? steps[0] ?? 0;
    const addsUp = changes.both?.some(
      (one) => one.place === place && numberIn(one.after, column) === rounded(step + theirStep),
    );
    const isCode = table.types?.[column] === "label" && !isShared && !after[column]?.includes(".");
    if (step === 0 || isCode || (isShared && !addsUp)) return [];
    return { kind: "sum", id: `sum of ${place}.${column}`, row, column, step, theirStep };
  });
  const theirStep = Math.sign(theirs.length);
  return isShared ? sums : [...sums, { kind: "count", id: `rows of ${place}`, row, column: "", step: 1, theirStep }];
}

/** Whether both requests write this same row. The first request may create it, as with a daily usage counter. */
export function isSharedRow({ place, id, before }: ChangedRow, { ours, theirs, both }: Changes): boolean {
  const updated = (rows: readonly ChangedRow[]) =>
    new Set(rows.flatMap((one) => (one.place === place && one.before ? one.id : [])));
  // Rows from a pool, such as free seats, only look shared. Each request alone takes the first free seat, but one after
  // the other they take two different seats.
  if (before) return updated(theirs).has(id) && updated(both ?? []).size <= updated([...ours, ...theirs]).size;
  const added = (rows: readonly ChangedRow[]) => rows.filter((one) => one.place === place && !one.before).length;
  return both !== undefined && added(theirs) > 0 && added(both) === added(ours);
}

/**
 * Whether the request creates a counter in Redis or in a file. If so, one real request must run before the counter can
 * be edited.
 */
export function createsCounter(changes: Changes): boolean {
  const isOutsideSql = (place: string) => isInRedis({ table: place }) || place.startsWith(FILE_TABLE);
  return changes.ours.some((row) => !row.before && isOutsideSql(row.place) && isSharedRow(row, changes));
}

/** Whether both requests add Redis items or files. The search cannot copy those, so it lowers a quota instead. */
export function addsUncopiedRows({ ours, theirs }: Changes): boolean {
  const placesIn = (rows: readonly ChangedRow[]) =>
    rows.flatMap((one) => (one.before || one.table.types ? [] : one.place));
  return placesIn(ours).some((place) => placesIn(theirs).includes(place));
}

/**
 * Whether this column is like a running balance: the second request inserts a different value if the
 * first request has run before it.
 */
export function isCarried({ kind, row, column, theirStep }: Move, { both }: Changes): boolean {
  const isAsAlone = ({ place, after }: ChangedRow) => place === row.place && numberIn(after, column) === theirStep;
  const expected = numberIn(row.after, column) === theirStep ? 2 : 1;
  return kind === "sum" && theirStep !== 0 && both !== undefined && both.filter(isAsAlone).length < expected;
}

/** The numbers of a row that may be quantities, also those inside JSON. It omits Unix times near `atMs`. */
export function numbersOf(table: TableState, row: Row | undefined, atMs = Infinity): ReadonlyMap<string, number> {
  const isTime = (value: number) => [1e-3, 1, 1e3].some((unit) => Math.abs(value / (atMs * unit) - 1) < NEAR_NOW);
  const isName = (column: string): boolean =>
    [...table.key, ...(table.unique ?? [])].includes(column) || table.types?.[column] === "id" || isId(column);
  return new Map(
    Object.entries(cellsOf(row ?? {}))
      .filter(([column, text]) => isNumeric(text) && !isName(column))
      .map(([column, text]) => [column, Number(text)] as const)
      .filter(([, value]) => !isTime(value) && Number.isSafeInteger(Math.round(4 * value))),
  );
}

export function numberIn(row: Row | undefined, column: string): number {
  if (row && isLength(column)) return listsOf(row).get(column)?.length ?? 0;
  return Number(cellsOf(row ?? {})[column] ?? Number.NaN);
}

export function stepIn(row: ChangedRow | undefined, column: string): number {
  const before = numberIn(row?.before, column);
  return rounded(numberIn(row?.after, column) - before, before) || 0;
}
