/**
 * Edits the rows of a checkpoint to simulate earlier requests, for example by lowering a balance or adding bookings.
 */

import { counted } from "../../../../core/counted.ts";
import { grouped } from "../../../../core/grouped.ts";
import { parseJson, valueAt } from "../../../../core/json.ts";
import { withValue } from "../../../../core/payload-text.ts";
import { rounded } from "../../../../core/rounded.ts";
import type { Row } from "../../../../model/run/store-state.ts";
import { withRows } from "../../../../model/run/table-state.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { type ChangedRow, type Checkpoint, tablesIn, withCells } from "../../../play/state/checkpoint.ts";
import { cellsOf } from "../../../play/state/row-cells.ts";
import { type Offsets, OWN_ROWS } from "./limit-probe.ts";
import { type Changes, type Move, numberIn } from "./moves.ts";
import { type Remainder, withFewer } from "./remainders.ts";
import { copierOf, itemCopy, ownersOf } from "./row-copies.ts";
import { isLength, listsOf, withItems } from "./stored-lists.ts";

/** A numeric column that the requests only read, such as `plans.quota`. `values` maps row ids to its values. */
export interface ReadColumn {
  readonly id: string;
  readonly place: string;
  readonly column: string;
  readonly values: ReadonlyMap<string, number>;
}

export interface StoredNumbers {
  readonly changes: Changes;
  readonly moves: readonly Move[];
  readonly read: readonly ReadColumn[];
  readonly remainders?: readonly Remainder[];
  /**
   * The step size of the search for limits, as a fraction of the first request's amount.
   * A larger step could skip the state in which the service accepts exactly one of the two requests.
   */
  readonly grain: number;
  readonly isOneRoute: boolean;
}

interface NamedEdit {
  readonly words: string;
  apply(checkpoint: Checkpoint): Checkpoint;
}

export function editOf(numbers: StoredNumbers, offsets: Offsets): NamedEdit {
  const { moves, read, grain, remainders = [] } = numbers;
  const cells = moves.filter(({ kind, id }) => kind === "cell" && offsets[id]);
  const ofRows = moves.filter(({ kind, id }) => kind !== "cell" && id in offsets);
  const edits = [
    ...cells.map((move) => {
      const { id, row, column } = move;
      if (isLength(column)) return listEdit(move, timesOf(move, grain * (offsets[id] ?? 0)), numbers.changes);
      const before = numberIn(row.before, column);
      return cellEdit(row, column, rounded(before + timesOf(move, grain * (offsets[id] ?? 0)), before));
    }),
    ...[...grouped(ofRows, ({ row }) => row).values()].flatMap((some) => rowsEdit(numbers, some, offsets) ?? []),
    ...remainders.flatMap((one) => remainderEdit(one, offsets[one.id] ?? 0)),
    ...read.flatMap(({ id, place, column, values }) => {
      const most = rounded(Math.max(...values.values()) - (offsets[id] ?? 0), offsets[id]);
      return [...values].flatMap(([row, value]) =>
        id in offsets && value > most ? cellEdit({ place, id: row }, column, most) : [],
      );
    }),
  ];
  return {
    words: `with ${[...new Set(edits.map(({ words }) => words))].sort().join(" and ")}`,
    apply: (checkpoint) => edits.reduce((now, { apply }) => apply(now), checkpoint),
  };
}

export function cellEdit(at: Pick<ChangedRow, "place" | "id">, column: string, value: number): NamedEdit {
  return {
    words: `${at.place}.${column} set to ${value}`,
    apply: (now) => withCells(now, at, withNumber(rowIn(now, at), column, value)),
  };
}

function listEdit({ row, column }: Move, length: number, { theirs }: Changes): NamedEdit {
  const old = listsOf(row.before).get(column) ?? [];
  const addedIn = (cells: Row | undefined): string => {
    const items = listsOf(cells).get(column) ?? [];
    return items.find((one) => !old.includes(one)) ?? items.at(-1) ?? "";
  };
  const other = theirs.find(({ place, id }) => place === row.place && id === row.id);
  const [item, otherItem] = [addedIn(row.after), addedIn(other?.after)];
  const items = [...old, ...Array.from({ length }, (_, nth) => itemCopy(item, otherItem, nth))];
  return {
    words: `${row.place}.${column} set to ${items.length}`,
    apply: (now) => withCells(now, row, withItems(rowIn(now, row), row.after ?? {}, column, items)),
  };
}

function remainderEdit(remainder: Remainder, count: number): NamedEdit | [] {
  const { place, after } = remainder.row;
  const words = `${counted(count, "other row")} of ${place} ${after ? "changed alike" : "deleted"}`;
  return count > 0 ? { words, apply: (now) => withFewer(now, remainder, count) } : [];
}

function rowIn(now: Checkpoint, { place, id }: Pick<ChangedRow, "place" | "id">): Row {
  return tablesIn(now).get(place)?.rows.get(id) ?? {};
}

/**
 * Adds copies of the row that a request inserts, to simulate earlier requests. The search may need a count and a sum
 * that do not match, such as 3 payments with the total of 50 payments. An extra row then holds the difference.
 */
function rowsEdit(numbers: StoredNumbers, moves: readonly [Move, ...Move[]], offsets: Offsets): NamedEdit | undefined {
  const [{ row }] = moves;
  const requestsOf = (move: Move | undefined): number => rounded(numbers.grain * (offsets[move?.id ?? ""] ?? 0));
  const plain = Math.floor(requestsOf(moves.find(({ kind }) => kind === "count")));
  const sums = moves.filter((move) => move.kind === "sum" && requestsOf(move) !== plain);
  if (plain + sums.length === 0) return undefined;
  const isShared = !numbers.moves.some((move) => move.row === row && move.kind === "count");
  const renewed = copierOf(row, numbers.changes, numbers.isOneRoute);
  const owners = offsets[OWN_ROWS] ? ownersOf(row, numbers.changes) : {};
  const copy = (nth: number): Row => ({ ...renewed(nth), ...owners });
  const others = isShared ? 0 : plain + sums.length - 1;
  const withRest = (cells: Row, move: Move) => withNumber(cells, move.column, timesOf(move, requestsOf(move) - others));
  // To adjust the sums of several columns, add one row for each column. A number may really be a type code, and the
  // service may ignore a row in which we change that code. If that row held all adjustments, all would be lost.
  const rows = () => [
    ...Array.from({ length: plain }, (_, nth) => copy(nth)),
    ...(isShared ? [sums.reduce(withRest, copy(0))] : sums.map((move, at) => withRest(copy(plain + at), move))),
  ];
  const words = [
    ...(plain > 0 ? [`${counted(plain, "more row")} in ${row.place}`] : []),
    ...sums.filter(requestsOf).map((move) => `${timesOf(move, requestsOf(move))} added to the ${move.id}`),
  ];
  return { words: words.join(" and "), apply: (now) => withAdded(now, row, rows(), numbers.changes) };
}

/** Multiplies the request's change of a column by `times`, and rounds to that column's number of decimals. */
function timesOf({ row, column, step }: Move, times: number): number {
  const decimalsIn = (cells: Row = {}): number => cellsOf(cells)[column]?.split(".")[1]?.length ?? 0;
  const unit = 10 ** Math.min(9, Math.max(decimalsIn(row.before), decimalsIn(row.after)));
  return Math.round(step * times * unit) / unit;
}

function withNumber(row: Row, column: string, value: number): Row {
  if (column in row) return { ...row, [column]: String(value) };
  const [name = "", pointer = ""] = column.split(/(\/.*)/s);
  const text = row[name] ?? "";
  const old = valueAt(parseJson(text), pointer);
  if (old === undefined) return row;
  return { ...row, [name]: withValue(text, pointer, typeof old === "string" ? String(value) : value) };
}

function withAdded(
  now: Checkpoint,
  { place, table, id }: ChangedRow,
  rows: readonly Row[],
  changes: Changes,
): Checkpoint {
  const states = now.states.map((state, at) => {
    if (at !== changes.storeOf(place)) return state;
    const filled = withRows(state.tables.get(place) ?? { ...table, rows: new Map() }, [], rows);
    // Advance the id counters, because the copies have used the next automatic ids.
    const counters = new Map(state.counters);
    for (const [name, next] of counters)
      if (name.toLowerCase().includes(baseNameOf(place)) || (next > 1n && String(next) === id))
        counters.set(name, next + BigInt(rows.length));
    return { ...state, counters, tables: new Map(state.tables).set(place, filled) };
  });
  return { ...now, states };
}
