/** What the restorable stores share. */
import type { Row, TableState } from "../model/run/store-state.ts";
import { areSameRows, isSameRow, rowsOf } from "../model/run/table-state.ts";

/** Limit for a lock of the service that is in the way. Its statements wait meanwhile, so it may never be released. */
export const RESTORE_LOCK_MS = 2_000;
/** A table up to this size is written whole, so that a query without `order by` gives its rows in the same order. */
export const SMALL_TABLE_ROWS = 300;

export interface Rewrite {
  readonly removed: readonly Row[] | "all";
  readonly added: readonly Row[];
}

/** Null: the table is as wanted. */
export function rewriteOf(present: TableState | undefined, wanted: TableState | undefined): Rewrite | null {
  if (present === wanted || areSameRows(rowsOf(present), rowsOf(wanted))) return null;
  if (present === undefined || wanted === undefined || wanted.rows.size <= SMALL_TABLE_ROWS)
    return { removed: "all", added: rowsOf(wanted) };
  const [removed, added] = [onlyIn(present, wanted), onlyIn(wanted, present)];
  return removed.length + added.length === 0 ? null : { removed, added };
}

function onlyIn(table: TableState, other: TableState): readonly Row[] {
  const rows: Row[] = [];
  for (const [id, row] of table.rows) if (!isSameRow(row, other.rows.get(id))) rows.push(row);
  return rows;
}
