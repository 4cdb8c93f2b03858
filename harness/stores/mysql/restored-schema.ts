/** What a restore must know about the tables of a database, and how their values become texts and come back. */
import { grouped } from "../../core/grouped.ts";
import type { TypedColumn } from "../column-types.ts";
import type { MysqlSession } from "./session.ts";
import { storedTables } from "./table-shapes.ts";

export interface Column extends TypedColumn {
  readonly isGenerated: boolean;
}

export interface RestoredTable {
  readonly name: string;
  readonly key: readonly string[];
  readonly unique: readonly string[];
  readonly columns: readonly Column[];
  /** In the order in which they fire. */
  readonly triggers: readonly string[];
}

const GENERATED = `select table_name as owner, column_name as name from information_schema.columns
  where table_schema = database() and generation_expression <> ''`;
const REFERENCES = `select table_name as owner, column_name as name from information_schema.key_column_usage
  where table_schema = database() and referenced_table_name is not null`;
const UNIQUE = `select distinct table_name as owner, column_name as name from information_schema.statistics
  where table_schema = database() and non_unique = 0 and index_name <> 'PRIMARY' and column_name is not null`;
const TRIGGERS = `select event_object_table as owner, trigger_name as name from information_schema.triggers
  where trigger_schema = database() order by action_order`;
const BYTES = /^(\w*(binary|blob|point|linestring|polygon)|geom\w+|vector)\b/;

export async function readSchema(session: MysqlSession): Promise<readonly RestoredTable[]> {
  const namesBy = async (sql: string) => {
    const byTable = grouped((await session.query(sql)).rows, ({ owner }) => String(owner));
    return (table: string) => byTable.get(table)?.map(({ name }) => String(name)) ?? [];
  };
  const [generatedOf, triggersOf] = [await namesBy(GENERATED), await namesBy(TRIGGERS)];
  const [referencesOf, uniqueOf] = [await namesBy(REFERENCES), await namesBy(UNIQUE)];
  return [...(await storedTables(session))].map(([table, { shape, types }]) => ({
    name: table,
    key: shape.primaryKey,
    unique: uniqueOf(table),
    columns: [...types].map(([name, type]) => ({
      name,
      type,
      isGenerated: generatedOf(table).includes(name),
      isReference: referencesOf(table).includes(name),
    })),
    triggers: triggersOf(table),
  }));
}

export function quoted(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}

/** SQL for the text of a column. A float shows all of its digits only as a double. */
export function textOf({ name, type }: Column): string {
  if (BYTES.test(type)) return `lower(hex(${quoted(name)}))`;
  return `cast(${quoted(name)}${type.startsWith("bit") ? " + 0" : type.startsWith("float") ? " + 0e0" : ""} as char)`;
}

export function literalOf({ type }: Column, text: string | null | undefined): string {
  if (text === null || text === undefined) return text === null ? "null" : "default";
  if (BYTES.test(type)) return `x'${text}'`;
  if (/^(bit|\w*int|decimal)\b/.test(type)) return text;
  const plain = /^(datetime|timestamp)/.test(type) ? text.replace(/(Z|\+00(:00)?)$/, "") : text;
  return `'${plain.replace(/['\\]/g, "$&$&")}'`;
}
