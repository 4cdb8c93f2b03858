/** Limits and helpers shared by all stores that support checkpoints. */

import { grouped } from "../../core/grouped.ts";
import { hasLargeCell } from "../../model/run/large-cells.ts";
import { differingIds, isSameRow, type Rows, withEdits } from "../../model/run/layered-rows.ts";
import type { Row, StoreState, TableState } from "../../model/run/store-state.ts";
import { areSameRows, rowsOf, tableOf } from "../../model/run/table-state.ts";

/**
 * How long a restore waits for a lock of the service. The service's statements are held meanwhile, so the lock may
 * never be released.
 */
export const RESTORE_LOCK_MS = 2_000;
/**
 * A table with at most this many rows is restored completely, so that a query without `order by` returns the same row
 * order.
 */
export const SMALL_TABLE_ROWS = 300;
/**
 * The most rows of large tables that a checkpoint scans in total. Above it, triggers log the writes to those tables
 * instead.
 */
const SCANNED_ROWS_MAX = 2_000;
/** With this many logged writes, scanning the tables is cheaper than reading the write log. */
export const LOGGED_WRITES_MAX = 20_000;
/** How often to try adding the write log trigger to a table. After that, the table is always scanned. */
export const WATCH_TRIES_MAX = 5;

export interface Rewrite {
  readonly removed: readonly Row[] | "all";
  readonly added: readonly Row[];
}

/** Returns null if the table already has the wanted rows. */
export function rewriteOf(present: TableState | undefined, wanted: TableState | undefined): Rewrite | null {
  if (present === wanted) return null;
  if (
    present === undefined ||
    wanted === undefined ||
    (wanted.rows.size <= SMALL_TABLE_ROWS && !rowsOf(wanted).some(hasLargeCell))
  ) {
    const isSame =
      (present?.rows.size ?? 0) === (wanted?.rows.size ?? 0) && areSameRows(rowsOf(present), rowsOf(wanted));
    return isSame ? null : { removed: "all", added: rowsOf(wanted) };
  }
  const ids = differingIds(present.rows, wanted.rows);
  const among = ({ rows }: TableState): readonly Row[] =>
    ids.map((id) => rows.get(id)).filter((row) => row !== undefined);
  return ids.length === 0 ? null : { removed: among(present), added: among(wanted) };
}

/** Chooses the tables that get a write log. A small database gets none, because scanning it is equally fast. */
export function worthWatching<Table>(unwatched: readonly Table[], rowsIn: (table: Table) => number): readonly Table[] {
  const large = unwatched.filter((table) => rowsIn(table) > SMALL_TABLE_ROWS);
  return large.reduce((sum, table) => sum + rowsIn(table), 0) > SCANNED_ROWS_MAX ? large : [];
}

/** Saves memory by sharing unchanged rows between full fetches of a large table, even if it was empty in between. */
export class SharedRows {
  readonly #last = new Map<string, Rows>();

  /** Returns rows equal to `fetched`, possibly in a different order. */
  of(table: string, fetched: Rows): Rows {
    if (fetched.size <= SMALL_TABLE_ROWS) return fetched;
    const last = this.#last.get(table) ?? fetched;
    const ids = differingIds(last, fetched);
    const rows =
      ids.length < fetched.size
        ? withEdits(
            last,
            ids.map((id) => [id, fetched.get(id)]),
          )
        : fetched;
    this.#last.set(table, rows);
    return rows;
  }
}

/**
 * Maps each row that the caller has edited to its edited version. This is for stores that keep the exact bytes
 * separately from the rows.
 */
export function editedRows(read: StoreState["tables"], given: StoreState["tables"]): ReadonlyMap<Row, Row> {
  const edited = new Map<Row, Row>();
  for (const [name, table] of read) {
    const other = given.get(name);
    if (other === undefined || other === table) continue;
    const ids = differingIds(table.rows, other.rows);
    if (ids.every((id) => table.rows.has(id) && other.rows.has(id))) {
      for (const id of ids) edited.set(table.rows.get(id) as Row, other.rows.get(id) as Row);
      continue;
    }
    const inOrder = rowsOf(other);
    for (const [at, [id, row]] of [...table.rows].entries()) {
      // Fall back to the row's position, because a row without a primary key gets a new id when its values change.
      const now = other.rows.get(id) ?? inOrder[at] ?? row;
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

/**
 * Joins the parts into tables. `exact` uses the row objects of the parts. `tables` reuses each table of `before` whose
 * rows are equal.
 */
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
