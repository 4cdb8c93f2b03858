/** What the restorable stores share. */
import { grouped } from "../core/grouped.ts";
import type { Row, StoreState, TableState } from "../model/run/store-state.ts";
import { areSameRows, isSameRow, rowsOf, tableOf } from "../model/run/table-state.ts";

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

/** For a store that keeps exact bytes beside its rows: each row as it was read, and what the caller has made of it. */
export function editedRows(read: StoreState["tables"], given: StoreState["tables"]): ReadonlyMap<Row, Row> {
  const edited = new Map<Row, Row>();
  for (const [name, table] of read) {
    const other = given.get(name);
    if (other === table) continue;
    const inOrder = rowsOf(other);
    for (const [at, [id, row]] of [...table.rows].entries()) {
      // The id of a row without a key changes with its values.
      const now = other?.rows.get(id) ?? inOrder[at] ?? row;
      if (!isSameRow(row, now)) edited.set(row, now);
    }
  }
  return edited;
}

/** The rows that one Redis key or one file adds to a table. */
export interface TablePart {
  readonly table: string;
  readonly key: readonly string[];
  readonly rows: readonly Row[];
  readonly isOwnQueue?: boolean;
}

/** `exact` has the row objects of the parts. In `tables`, each table of `before` with equal rows stays. */
export function tablesOf(parts: readonly TablePart[], before: StoreState["tables"]): JoinedTables {
  const [exact, tables] = [new Map<string, TableState>(), new Map<string, TableState>()];
  for (const [name, own] of grouped(parts, ({ table }) => table)) {
    const rows = own.flatMap((part) => part.rows);
    const table = {
      ...tableOf(rows, own[0]?.key ?? []),
      ...(own.some((part) => part.isOwnQueue) && { isOwnQueue: true }),
    };
    const old = before.get(name);
    exact.set(name, table);
    tables.set(
      name,
      old !== undefined && old.isOwnQueue === table.isOwnQueue && areSameRows(rows, rowsOf(old)) ? old : table,
    );
  }
  return { exact, tables };
}

export type JoinedTables = Readonly<Record<"exact" | "tables", StoreState["tables"]>>;

export const NO_TABLES: JoinedTables = { exact: new Map(), tables: new Map() };
