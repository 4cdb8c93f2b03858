/** Makes and compares the tables of a `StoreState`. */
import { isSameRow, type Rows, withEdits } from "./layered-rows.ts";
import type { Row, TableState } from "./store-state.ts";

/**
 * Builds a table and keeps the order of the rows. Returns `before` if nothing changed, and otherwise reuses its
 * unchanged rows.
 */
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
    const text = textOf(row, key);
    const count = byId.has(idOf(text, 1, key)) ? (counts.get(text) ?? 1) + 1 : 1;
    if (count > 1) counts.set(text, count);
    const id = idOf(text, count, key);
    const old = before?.rows.get(id);
    byId.set(id, old !== undefined && isSameRow(row, old) ? old : row);
  }
  return { rows: byId, key, ...(types && { types }), ...(unique.length > 0 && { unique }) };
}

/**
 * Removes and adds rows. Returns `table` itself if nothing changed. The cost depends on the change, not on the table's
 * size.
 */
export function withRows(table: TableState, removed: readonly Row[], added: readonly Row[]): TableState {
  const { key } = table;
  const edits = new Map<string, Row | undefined>();
  const rowAt = (id: string): Row | undefined => (edits.has(id) ? edits.get(id) : table.rows.get(id));
  const countOf = (text: string): number => lastWhere((count) => rowAt(idOf(text, count, key)) !== undefined);
  for (const row of removed) {
    const text = textOf(row, key);
    const last = countOf(text);
    let own = last;
    while (own > 1 && !isSameRow(row, rowAt(idOf(text, own, key)))) own -= 1;
    // Moves the last duplicate into the freed id, so that the numbering has no gap.
    edits.set(idOf(text, own, key), rowAt(idOf(text, last, key)));
    edits.set(idOf(text, last, key), undefined);
  }
  for (const row of added) {
    const text = textOf(row, key);
    edits.set(idOf(text, countOf(text) + 1, key), row);
  }
  return withRowMap(table, withEdits(table.rows, edits));
}

/** Finds a row by primary key. `cells` must contain all key columns. */
export function rowWithKey({ rows, key }: TableState, cells: Row): Row | undefined {
  for (let count = 1; ; count += 1) {
    const row = rows.get(idOf(textOf(cells, key), count, key));
    if (row === undefined || key.every((column) => row[column] === cells[column])) return row;
  }
}

export function withRowMap(table: TableState, rows: Rows): TableState {
  return rows === table.rows ? table : { ...table, rows };
}

export function rowsOf(table: TableState | undefined): readonly Row[] {
  return [...(table?.rows.values() ?? [])];
}

export function areSameRows(some: readonly Row[], others: readonly Row[]): boolean {
  return some.length === others.length && some.every((row, at) => isSameRow(row, others[at]));
}

/** Decodes the bytes as UTF-8, or as hexadecimal if they are not valid text. */
export function cellOf(bytes: Buffer): string {
  const text = bytes.toString();
  return text.includes("\ufffd") ? `\\x${bytes.toString("hex")}` : text;
}

function textOf(row: Row, key: readonly string[]): string {
  return key.length > 0 ? key.map((column) => row[column]).join() : JSON.stringify(Object.values(row));
}

/**
 * `count` is the row's number among the rows with this text. Different keys can have the same text if their values
 * contain commas.
 */
function idOf(text: string, count: number, key: readonly string[]): string {
  return key.length > 0 && count === 1 ? text : `${text}#${count}`;
}

/** Finds the largest number from 1 for which `holds` is true, or 0. `holds` must be true for all smaller numbers. */
function lastWhere(holds: (count: number) => boolean): number {
  let [last, step] = [0, 1];
  for (; holds(last + step); step *= 2) last += step;
  for (step >>= 1; step > 0; step >>= 1) if (holds(last + step)) last += step;
  return last;
}
