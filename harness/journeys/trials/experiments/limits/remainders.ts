/**
 * Finds minimums, such as "the last admin cannot leave". Adding rows never reaches such a limit. So the search removes
 * the other admins in the way that the request removes one: it deletes their rows, or updates the same columns.
 */

import { grouped } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import type { Row, TableState } from "../../../../model/run/store-state.ts";
import { withRows } from "../../../../model/run/table-state.ts";
import { startsWithDate } from "../../../../model/text/dates.ts";
import type { ChangedRow, Checkpoint } from "../../../play/state/checkpoint.ts";
import { type Changes, isSharedRow } from "./moves.ts";

export interface Remainder {
  readonly id: string;
  readonly row: ChangedRow;
  /** The other rows of the group, such as the other admins. Those most similar to `row` come first. */
  readonly others: readonly Row[];
}

/** Lists the sets of rows that may have a required minimum, such as the admins of a team. */
export function remaindersOf(
  rows: readonly ChangedRow[],
  changes: Changes,
  tables: ReadonlyMap<string, TableState>,
): readonly Remainder[] {
  const leaving = rows.filter((row) => row.before && row.table.types && !isSharedRow(row, changes));
  return [...grouped(leaving, ({ place }) => place)].flatMap(([place, [row]]) => {
    const idsIn = (some: readonly ChangedRow[]) =>
      some.flatMap((one) => (one.place === place && one.before ? one.id : []));
    const [{ before = {}, after }, columns] = [row, Object.keys(newCellsOf(row))];
    if (idsIn(changes.theirs).length === 0 || (after && columns.length === 0)) return [];
    const own = new Set(idsIn([...changes.ours, ...changes.theirs]));
    const likenessOf = onceFor(
      (one: Row): number => Object.keys(one).filter((column) => one[column] === before[column]).length,
    );
    const others = [...(tables.get(place)?.rows ?? [])]
      .flatMap(([id, one]) => (own.has(id) ? [] : [one]))
      .filter((one) => columns.every((column) => one[column] === before[column]))
      .sort((one, other) => likenessOf(other) - likenessOf(one));
    return others.length > 0 ? { id: `remaining rows of ${place}`, row, others } : [];
  });
}

export function withFewer(now: Checkpoint, { row, others }: Remainder, count: number): Checkpoint {
  const gone = others.slice(0, count);
  const changed = row.after ? gone.map((one) => ({ ...one, ...newCellsOf(row) })) : [];
  const states = now.states.map((state) => {
    const table = state.tables.get(row.place);
    return table ? { ...state, tables: new Map(state.tables).set(row.place, withRows(table, gone, changed)) } : state;
  });
  return { ...now, states };
}

/** Returns the cells that the request has changed, to copy them to other rows. It omits times and unique values. */
function newCellsOf({ before = {}, after = {}, table }: ChangedRow): Row {
  const isOwn = (column: string) => startsWithDate(before[column] ?? "") || table.unique?.includes(column);
  return Object.fromEntries(
    Object.entries(after).filter(([column, cell]) => cell !== before[column] && !isOwn(column)),
  );
}
