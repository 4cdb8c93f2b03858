/** One table in a checkpoint. A value in SQLite has its own type, so each row is also kept as SQL literals. */
import { grouped } from "../../core/grouped.ts";
import type { Row, TableState } from "../../model/run/store-state.ts";
import { cellOf, rowsOf, tableOf } from "../../model/run/table-state.ts";
import { typesOf } from "../column-types.ts";
import { sqlText } from "../written-row.ts";
import type { TextRow } from "./file-process.ts";
import { quoted } from "./table-shapes.ts";

export interface RestoredTable {
  readonly name: string;
  /** Without generated columns. */
  readonly columns: readonly string[];
  readonly key: readonly string[];
  readonly unique: readonly string[];
  readonly types: TableState["types"];
  readonly hasRowid: boolean;
  /** It holds the index of a virtual table, or the automatic ids. It is restored, but not compared. */
  readonly isInternal: boolean;
}

export interface SavedTable extends RestoredTable {
  /** What `contentOf` gave. */
  readonly content: string;
  readonly state: TableState;
}

export const SEQUENCES = "sqlite_sequence";

export const SCHEMA = String.raw`select t.name, c.name, c.pk, t.wr, t.type, c.type,
    exists(select 1 from pragma_foreign_key_list(t.name, 'watched') f where f."from" = c.name),
    exists(select 1 from pragma_index_list(t.name, 'watched') i, pragma_index_info(i.name, 'watched') k
      where i."unique" and i.origin <> 'pk' and k.name = c.name)
  from (select * from pragma_table_list where schema = 'watched' and type in ('table', 'shadow')
    and (name not like 'sqlite\_%' escape '\' or name = '${SEQUENCES}') and name <> 'idemproof_writes') t,
  pragma_table_info(t.name, 'watched') c order by t.name, c.cid`;

export function tablesIn(schema: readonly TextRow[]): readonly RestoredTable[] {
  return [...grouped(schema, ([table]) => String(table))].map(([name, own]) => ({
    name,
    columns: own.map(([, column]) => String(column)),
    key: own.flatMap(([, column, place]) => (place === "0" ? [] : String(column))),
    unique: own.flatMap((row) => (row.at(-1) === "1" ? String(row[1]) : [])),
    types: typesOf(
      own.map(([, column, , , , type, refers]) => ({
        name: String(column),
        type: type ?? "",
        isReference: refers === "1",
      })),
    ),
    hasRowid: own[0]?.[3] === "0",
    isInternal: own[0]?.[4] === "shadow" || name === SEQUENCES,
  }));
}

/** A query for all rows as one text. A text value is `T` and its bytes in hexadecimal, and any other is its literal. */
export function contentOf(table: RestoredTable): string {
  const cells = storedColumns(table).map(
    (name) => `iif(typeof(${name}) = 'text', 'T' || hex(${name}), quote(${name}))`,
  );
  return `select group_concat(${cells.join(" || ',' || ")}, ';') from watched.${quoted(table.name)} not indexed`;
}

export function savedTable(table: RestoredTable, content: string, before: SavedTable | undefined): SavedTable {
  if (before?.content === content) return before;
  const rows = cellsIn(content).map((cells) =>
    Object.fromEntries(table.columns.map((column, at) => [column, textOf(cells[at] ?? "NULL")])),
  );
  return { ...table, content, state: tableOf(rows, table.key, before?.state, table.types, table.unique) };
}

export function inserting(table: SavedTable, edited: ReadonlyMap<Row, Row>): readonly string[] {
  const rows = rowsOf(table.state);
  const values = cellsIn(table.content).map((cells, n) => {
    const row = rows[n] ?? {};
    const literals = cells.map((cell, at) => {
      const column = table.columns[at] ?? "";
      const [text, isText] = [edited.get(row)?.[column], cell.startsWith("T")];
      if (typeof text === "string" && text !== row[column]) return isText ? sqlText(text) : text;
      return isText ? `cast(x'${cell.slice(1)}' as text)` : cell;
    });
    return `(${literals})`;
  });
  return rows.length === 0
    ? []
    : [`insert into watched.${quoted(table.name)} (${storedColumns(table)}) values ${values}`];
}

function storedColumns({ columns, hasRowid }: RestoredTable): readonly string[] {
  return [...columns.map(quoted), ...(hasRowid ? ["_rowid_"] : [])];
}

function cellsIn(content: string): readonly (readonly string[])[] {
  return content === "" ? [] : content.split(";").map((row) => row.split(","));
}

function textOf(cell: string): string | null {
  if (cell.startsWith("T")) return cellOf(Buffer.from(cell.slice(1), "hex"));
  if (cell.startsWith("X")) return cell.slice(2, -1).toLowerCase();
  return cell === "NULL" ? null : cell.includes(".") ? String(Number(cell)) : cell;
}
