/** The columns, keys, and references of the tables in the session's database, and their values as texts. */
import { grouped } from "../../../core/grouped.ts";
import { withUuidDashes } from "../../../model/text/ids.ts";
import type { TableShape, Values } from "../changes/change-log.ts";
import { withGuessedReferences } from "../guessed-references.ts";
import type { MysqlSession } from "./session.ts";

export interface StoredTable {
  readonly shape: TableShape;
  /** The type of each column, such as `decimal(10,2)`. */
  readonly types: ReadonlyMap<string, string>;
}

/** The schema is read with three separate queries, because MariaDB scans all databases to join these views. */
const TABLES = `select table_name as owner from information_schema.tables
  where table_schema = database() and table_type in ('BASE TABLE', 'SYSTEM VERSIONED')`;
const COLUMNS = `select table_name as owner, column_name as name, column_type as detail from information_schema.columns
  where table_schema = database() order by ordinal_position`;
const KEYS = `select table_name as owner, column_name as name, referenced_table_name as detail
  from information_schema.key_column_usage
  where table_schema = database() and (constraint_name = 'PRIMARY' or referenced_table_name is not null)
  order by ordinal_position`;

/** Returns the tables by name. */
export async function storedTables(session: MysqlSession): Promise<ReadonlyMap<string, StoredTable>> {
  const byTable = async (sql: string) => {
    const rows = (await session.query(sql)).rows.map(({ owner, name, detail }) => ({
      owner: String(owner),
      name: String(name),
      detail: String(detail ?? ""),
    }));
    return grouped(rows, ({ owner }) => owner);
  };
  const [names, columns, keys] = [[...(await byTable(TABLES)).keys()], await byTable(COLUMNS), await byTable(KEYS)];
  return new Map(
    names.map((table) => {
      const types = new Map(columns.get(table)?.map(({ name, detail }) => [name, detail]));
      const own = [...(keys.get(table) ?? [])];
      const declared = {
        name: table,
        columns: Object.fromEntries([...types].map(([name, type]) => [name, kindOf(type)])),
        primaryKey: own.flatMap(({ name, detail }) => (detail === "" ? name : [])),
        references: Object.fromEntries(own.flatMap(({ name, detail }) => (detail === "" ? [] : [[name, detail]]))),
      };
      return [table, { shape: withGuessedReferences(declared, names), types }];
    }),
  );
}

function kindOf(type: string): TableShape["columns"][string] {
  if (/^(tinyint|bit)\(1\)/.test(type)) return "boolean";
  if (/^((tiny|small|medium|big)?int|decimal|float|double)\b/.test(type)) return "number";
  return /^(date|time|year)/.test(type) ? "time" : "other";
}

/**
 * Converts a row from a query or the binary log to text. Drops the hidden hashes that MariaDB logs for long unique
 * keys.
 */
export function valuesOf(row: Readonly<Record<string, unknown>>, { types }: StoredTable): Values {
  const cells = Object.entries(row).filter(([column]) => !column.startsWith("DB_ROW_HASH_"));
  return Object.fromEntries(cells.map(([column, value]) => [column, textOf(value, types.get(column) ?? "")]));
}

function textOf(value: unknown, type: string): string | null {
  if (value === null || value === undefined) return null;
  if (!Buffer.isBuffer(value)) {
    if (type.startsWith("float")) return String(Number(Number(value).toPrecision(7)));
    return typeof value === "object" && !Array.isArray(value) ? JSON.stringify(value) : String(value);
  }
  const hex = value.toString("hex");
  if (type.startsWith("bit(")) return BigInt(`0x0${hex}`).toString();
  // Pad with zeros, because the binary log drops the trailing zero bytes of fixed-length values.
  if (type === "uuid") return withUuidDashes(hex.padEnd(32, "0"));
  return hex.padEnd(2 * Number(/^binary\((\d+)/.exec(type)?.[1] ?? 0), "0");
}
