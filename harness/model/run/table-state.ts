/** Makes and compares the tables of a `StoreState`. */
import type { Row, TableState } from "./store-state.ts";

/** Keeps the order of the rows. Returns `before` itself if it has the same rows. */
export function tableOf(
  rows: readonly Row[],
  key: readonly string[],
  before?: TableState,
  types?: TableState["types"],
  unique: readonly string[] = [],
): TableState {
  if (before !== undefined && areSameRows(rows, rowsOf(before))) return before;
  const byId = new Map<string, Row>();
  const counts = new Map<string, number>();
  for (const row of rows) {
    const id = key.length > 0 ? key.map((column) => row[column]).join() : JSON.stringify(Object.values(row));
    const count = (counts.get(id) ?? 0) + 1;
    counts.set(id, count);
    // Two keys have the same text if their values contain commas.
    byId.set(key.length > 0 && count === 1 ? id : `${id}#${count}`, row);
  }
  return { rows: byId, key, ...(types && { types }), ...(unique.length > 0 && { unique }) };
}

export function rowsOf(table: TableState | undefined): readonly Row[] {
  return [...(table?.rows.values() ?? [])];
}

export function areSameRows(some: readonly Row[], others: readonly Row[]): boolean {
  return some.length === others.length && some.every((row, at) => isSameRow(row, others[at]));
}

export function isSameRow(row: Row, other: Row | undefined): boolean {
  if (row === other || other === undefined) return row === other;
  const columns = Object.keys(row);
  return columns.length === Object.keys(other).length && columns.every((column) => row[column] === other[column]);
}

/** Bytes that are no text are in hexadecimal. */
export function cellOf(bytes: Buffer): string {
  const text = bytes.toString();
  return text.includes("\ufffd") ? `\\x${bytes.toString("hex")}` : text;
}
