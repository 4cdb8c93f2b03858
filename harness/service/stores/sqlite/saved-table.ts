/** One table in a checkpoint. A value in SQLite has its own type, so each row is also kept as SQL literals. */
import { createHash } from "node:crypto";
import { grouped } from "../../../core/grouped.ts";
import { differingIds, editsOf, type Rows, withEdits } from "../../../model/run/layered-rows.ts";
import type { Row, TableState } from "../../../model/run/store-state.ts";
import { cellOf, tableOf, withRowMap, withRows } from "../../../model/run/table-state.ts";
import { type SharedRows, SMALL_TABLE_ROWS } from "../restoring.ts";
import { sqlText } from "../written-row.ts";
import type { RestoredTable } from "./restored-schema.ts";
import { quoted } from "./table-shapes.ts";

export interface SavedTable extends RestoredTable {
  /** The digest of the `contentOf` result for all rows, or null if the log has shown a write since then. */
  readonly digest: string | null;
  /**
   * The exact rows by rowid, or by position if there is none. Each has one field, `cells`, with its part of the
   * `contentOf` result.
   */
  readonly exact: Rows;
  readonly state: TableState;
}

/**
 * A query that returns all matching rows as one string. Text values are encoded as `T` plus hex bytes, and other values
 * as SQL literals.
 */
export function contentOf(table: RestoredTable, condition = "true"): string {
  const cells = storedColumns(table).map(
    (name) => `iif(typeof(${name}) = 'text', 'T' || hex(${name}), quote(${name}))`,
  );
  return `select group_concat(${cells.join(" || ',' || ")}, ';') from watched.${quoted(table.name)} not indexed where ${condition}`;
}

export function savedTable(
  table: RestoredTable,
  content: string,
  before: SavedTable | undefined,
  shared: SharedRows,
): SavedTable {
  const digest = content && createHash("sha1").update(content).digest("base64");
  if (before?.digest === digest) return before;
  const exact = exactIn(table, content, before?.exact);
  if (
    before !== undefined &&
    table.hasRowid &&
    isLike(before, table) &&
    Math.min(exact.size, before.exact.size) > SMALL_TABLE_ROWS
  )
    return { ...withExact(before, differingIds(before.exact, exact), exact), digest };
  const rows = [...exact.values()].map((one) => rowOf(table, one));
  const state = tableOf(rows, table.key, before?.state, table.types, table.unique);
  return {
    ...table,
    digest,
    exact: shared.of(`exact ${table.name}`, exact),
    state: withRowMap(state, shared.of(`shown ${table.name}`, state.rows)),
  };
}

/** Updates the rows with these rowids. `content` contains the ones that still exist. */
export function withWritten(table: SavedTable, rowids: readonly string[], content: string): SavedTable {
  return withExact(table, rowids, exactIn(table, content));
}

/** Whether two tables have the same definition. A table may keep its name while everything else changes. */
function isLike(one: RestoredTable, other: RestoredTable): boolean {
  const formOf = ({ columns, key, unique, types, hasRowid, hasUniqueIndex }: RestoredTable): string =>
    JSON.stringify([columns, key, unique, types, hasRowid, hasUniqueIndex]);
  return formOf(one) === formOf(other);
}

function withExact(table: SavedTable, rowids: readonly string[], present: Rows): SavedTable {
  const exact = withEdits(
    table.exact,
    rowids.map((rowid) => [rowid, present.get(rowid)]),
  );
  const ids = differingIds(table.exact, exact);
  const among = (rows: Rows): readonly Row[] =>
    ids.map((id) => rows.get(id)).flatMap((one): readonly Row[] => (one === undefined ? [] : [rowOf(table, one)]));
  if (ids.length === 0) return table;
  return { ...table, digest: null, exact, state: withRows(table.state, among(table.exact), among(exact)) };
}

/** Returns the statements that turn `present` into `wanted`. `edited` maps rows of `wanted` to their replacements. */
export function rewriting(
  present: SavedTable,
  wanted: SavedTable | undefined,
  edited: ReadonlyMap<Row, Row>,
): readonly string[] {
  const table = `watched.${quoted(present.name)}`;
  if (wanted === undefined) return present.exact.size === 0 ? [] : [`delete from ${table}`];
  const edits = editsByRowid(wanted, edited);
  const differing = new Set([...differingIds(present.exact, wanted.exact), ...edits.keys()]);
  if (differing.size === 0) return [];
  const isPart = present.hasRowid && wanted.hasRowid;
  const values = [...(isPart ? differing : wanted.exact.keys())].flatMap((id) => {
    const exact = wanted.exact.get(id);
    return exact === undefined ? [] : `(${literalsOf(wanted, exact, edits.get(id))})`;
  });
  return [
    `delete from ${table} where ${isPart ? `_rowid_ in (${[...differing]})` : "true"}`,
    ...(values.length > 0 ? [`insert into ${table} (${storedColumns(wanted)}) values ${values}`] : []),
  ];
}

/** Returns an `insert` for the rows that are in `wanted` but not in `saved`. Empty unless `wanted` has more rows. */
export function adding(saved: SavedTable | undefined, wanted: TableState | undefined): readonly string[] {
  if (saved === undefined || wanted === undefined || wanted.rows.size <= saved.state.rows.size) return [];
  const { name, columns, state } = saved;
  const values = differingIds(state.rows, wanted.rows)
    .filter((id) => !state.rows.has(id))
    .map((id) => columns.map((column) => wanted.rows.get(id)?.[column] ?? null))
    .map(
      (cells) =>
        `(${cells.map((text) => (text === null || /^-?(0|[1-9]\d{0,15})$/.test(text) ? String(text) : sqlText(text)))})`,
    );
  return [`insert into watched.${quoted(name)} (${columns.map(quoted)}) values ${values}`];
}

function editsByRowid(table: SavedTable, edited: ReadonlyMap<Row, Row>): ReadonlyMap<string, Row> {
  const open = grouped([...edited], ([row]) => JSON.stringify(row));
  const found = new Map<string, Row>();
  // Search recently changed rows first, because most edits move the timestamps of recent rows.
  for (const some of [editsOf(table.exact), table.exact])
    for (const [id, exact] of some) {
      if (found.size === edited.size) return found;
      const same = exact === undefined || found.has(id) ? undefined : open.get(JSON.stringify(rowOf(table, exact)));
      const [, now] = (same as [Row, Row][] | undefined)?.pop() ?? [];
      if (now !== undefined) found.set(id, now);
    }
  return found;
}

function literalsOf(table: RestoredTable, exact: Row, edited: Row | undefined): readonly string[] {
  const cells = cellsIn(exact);
  const keyAt = table.columns.indexOf(String(table.key));
  return cells.map((cell, place) => {
    // An integer primary key is also the rowid, which is the last cell. So an edit of the key must change both cells.
    const at = place === table.columns.length && cell === cells[keyAt] ? keyAt : place;
    const [text, isText] = [edited?.[table.columns[at] ?? ""], cell.startsWith("T")];
    if (typeof text === "string" && text !== textOf(cell)) return isText ? sqlText(text) : text;
    return isText ? `cast(x'${cell.slice(1)}' as text)` : cell;
  });
}

function storedColumns({ columns, hasRowid }: RestoredTable): readonly string[] {
  return [...columns.map(quoted), ...(hasRowid ? ["_rowid_"] : [])];
}

/** Parses the rows, and reuses equal rows from `before`. */
function exactIn({ hasRowid }: RestoredTable, content: string, before?: Rows): Rows {
  const entries = (content === "" ? [] : content.split(";")).map((cells, at) => {
    const id = hasRowid ? cells.slice(cells.lastIndexOf(",") + 1) : String(at);
    const old = before?.get(id);
    // Copy the substring, because it would otherwise keep the whole content in memory.
    return [id, old?.["cells"] === cells ? old : { cells: before ? Buffer.from(cells).toString() : cells }] as const;
  });
  return new Map(entries);
}

function rowOf({ columns }: RestoredTable, exact: Row): Row {
  const cells = cellsIn(exact);
  return Object.fromEntries(columns.map((column, at) => [column, textOf(cells[at] ?? "NULL")]));
}

function cellsIn(exact: Row): readonly string[] {
  return String(exact["cells"]).split(",");
}

function textOf(cell: string): string | null {
  if (cell.startsWith("T")) return cellOf(Buffer.from(cell.slice(1), "hex"));
  if (cell.startsWith("X")) return cell.slice(2, -1).toLowerCase();
  return cell === "NULL" ? null : cell.includes(".") ? String(Number(cell)) : cell;
}
