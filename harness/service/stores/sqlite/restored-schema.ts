/** What a restore must know about the tables and triggers of a SQLite file. */
import { grouped } from "../../../core/grouped.ts";
import type { TableState } from "../../../model/run/store-state.ts";
import { typesOf } from "../column-types.ts";
import type { TextRow } from "./file-process.ts";
import type { WatchedFile } from "./watched-file.ts";

export interface RestoredTable {
  readonly name: string;
  /** The column names, without generated columns. */
  readonly columns: readonly string[];
  readonly key: readonly string[];
  readonly unique: readonly string[];
  readonly types: TableState["types"];
  readonly hasRowid: boolean;
  readonly hasUniqueIndex: boolean;
  /**
   * Whether the table holds a virtual table's index or the auto-increment ids. Such a table is restored, but not
   * compared.
   */
  readonly isInternal: boolean;
}

export interface Schema {
  readonly mark: string;
  readonly tables: readonly RestoredTable[];
  readonly triggers: readonly Readonly<Record<"name" | "table" | "sql", string>>[];
  /** The tables with `autoincrement`. */
  readonly counted: readonly string[];
}

export const SEQUENCES = "sqlite_sequence";

/**
 * A query for the schema as one text. It sorts by name, because a restore recreates the triggers and so changes their
 * order.
 */
export const SCHEMA_MARK = `select count(*) || coalesce(group_concat(sql), '')
  from (select * from watched.sqlite_schema order by name)`;
const TRIGGERS = "select name, tbl_name, sql from watched.sqlite_schema where type = 'trigger'";
const COUNTED = "select name from watched.sqlite_schema where type = 'table' and sql like '%autoincrement%'";
const COLUMNS = String.raw`select t.name, c.name, c.pk, t.wr, t.type, c.type,
    exists(select 1 from pragma_foreign_key_list(t.name, 'watched') f where f."from" = c.name),
    exists(select 1 from pragma_index_list(t.name, 'watched') where "unique"),
    exists(select 1 from pragma_index_list(t.name, 'watched') i, pragma_index_info(i.name, 'watched') k
      where i."unique" and i.origin <> 'pk' and k.name = c.name)
  from (select * from pragma_table_list where schema = 'watched' and type in ('table', 'shadow')
    and (name not like 'sqlite\_%' escape '\' or name = '${SEQUENCES}') and name <> 'idemproof_writes') t,
  pragma_table_info(t.name, 'watched') c order by t.name, c.cid`;

export async function readSchema(file: WatchedFile): Promise<Schema> {
  const [mark = [], columns = [], triggers = [], counted = []] = await file.read([
    SCHEMA_MARK,
    COLUMNS,
    TRIGGERS,
    COUNTED,
  ]);
  return {
    mark: String(mark[0]?.[0]),
    tables: tablesIn(columns),
    triggers: triggers.map(([name, table, sql]) => ({ name: String(name), table: String(table), sql: String(sql) })),
    counted: counted.map(([name]) => String(name)),
  };
}

function tablesIn(schema: readonly TextRow[]): readonly RestoredTable[] {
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
    hasUniqueIndex: own[0]?.[7] === "1",
    isInternal: own[0]?.[4] === "shadow" || name === SEQUENCES,
  }));
}
