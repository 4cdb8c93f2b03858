/** Reads the table definitions that a restore needs, and converts column values to text and back. */
import { grouped } from "../../../core/grouped.ts";
import type { Row } from "../../../model/run/store-state.ts";
import type { TypedColumn } from "../column-types.ts";
import type { MysqlSession } from "./session.ts";
import { storedTables } from "./table-shapes.ts";

export interface Column extends TypedColumn {
  readonly isGenerated: boolean;
}

/** A cascading foreign key. A change of `column` in the `parent` table also changes the child table. */
export interface Cascade {
  readonly parent: string;
  readonly column: string;
}

export interface RestoredTable {
  readonly name: string;
  readonly key: readonly string[];
  readonly unique: readonly string[];
  readonly columns: readonly Column[];
  /** The trigger names, in firing order. */
  readonly triggers: readonly string[];
  /** The triggers of a `WriteLog`. They are not in `triggers`. */
  readonly logTriggers: readonly string[];
  readonly cascades: readonly Cascade[];
  readonly isInnoDb: boolean;
}

/** The name prefix of a `WriteLog`'s database and triggers. */
export const WRITE_LOG = "idemproof_log_";
/** The length at which a statement is split, to stay below the server's packet size limit. */
const STATEMENT_CHARACTERS = 500_000;

const GENERATED = `select table_name as owner, column_name as name from information_schema.columns
  where table_schema = database() and generation_expression <> ''`;
const REFERENCES = `select table_name as owner, column_name as name from information_schema.key_column_usage
  where table_schema = database() and referenced_table_name is not null`;
const UNIQUE = `select distinct table_name as owner, column_name as name from information_schema.statistics
  where table_schema = database() and non_unique = 0 and index_name <> 'PRIMARY' and column_name is not null`;
const TRIGGERS = `select event_object_table as owner, trigger_name as name from information_schema.triggers
  where trigger_schema = database() order by action_order`;
const INNODB = `select table_name as owner, engine as name from information_schema.tables
  where table_schema = database() and engine = 'InnoDB'`;
const CASCADING = `select table_name as owner, constraint_name as name from information_schema.referential_constraints
  where constraint_schema = database()
    and not (delete_rule in ('RESTRICT', 'NO ACTION') and update_rule in ('RESTRICT', 'NO ACTION'))`;
/** `parent` is empty if the parent table is in another database. */
const PARENTS = `select table_name as owner, constraint_name as name, referenced_column_name as detail,
    if(referenced_table_schema = database(), referenced_table_name, '') as parent
  from information_schema.key_column_usage where table_schema = database() and referenced_table_name is not null`;
const BYTES = /^(\w*(binary|blob|point|linestring|polygon)|geom\w+|vector)\b/;

export async function readSchema(session: MysqlSession): Promise<readonly RestoredTable[]> {
  const namesBy = async (sql: string) => {
    const byTable = grouped((await session.query(sql)).rows, ({ owner }) => String(owner));
    return (table: string) => byTable.get(table)?.map(({ name }) => String(name)) ?? [];
  };
  const [generatedOf, triggersOf] = [await namesBy(GENERATED), await namesBy(TRIGGERS)];
  const [referencesOf, uniqueOf] = [await namesBy(REFERENCES), await namesBy(UNIQUE)];
  const [innoDbOf, cascadingOf] = [await namesBy(INNODB), await namesBy(CASCADING)];
  const parents = grouped((await session.query(PARENTS)).rows, ({ owner }) => String(owner));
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
    triggers: triggersOf(table).filter((name) => !name.startsWith(WRITE_LOG)),
    logTriggers: triggersOf(table).filter((name) => name.startsWith(WRITE_LOG)),
    cascades: (parents.get(table) ?? [])
      .filter(({ name }) => cascadingOf(table).includes(String(name)))
      .map(({ parent, detail }) => ({ parent: String(parent), column: String(detail) })),
    isInnoDb: innoDbOf(table).length > 0,
  }));
}

export function quoted(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}

/**
 * The SQL expression that reads a column as text. A float is converted to a double first, so that all its digits
 * appear.
 */
export function textOf({ name, type }: Column, prefix = ""): string {
  const column = prefix + quoted(name);
  if (BYTES.test(type)) return `lower(hex(${column}))`;
  return `cast(${column}${type.startsWith("bit") ? " + 0" : type.startsWith("float") ? " + 0e0" : ""} as char)`;
}

export function keyColumnsOf({ key, columns }: RestoredTable): readonly Column[] {
  return key.flatMap((name) => columns.filter((column) => column.name === name));
}

/** Returns SQL conditions that together select the rows with these keys. */
export function keyConditions(table: RestoredTable, rows: readonly Row[]): readonly string[] {
  const key = keyColumnsOf(table);
  return listsOf(key, rows).map((list) => `(${key.map(({ name }) => quoted(name))}) in (${list})`);
}

/** Returns the rows as SQL value lists of limited length, such as `(1,'a'),(2,'b')`. */
export function listsOf(columns: readonly Column[], rows: readonly Row[]): readonly string[] {
  const lists: string[] = [];
  for (const row of rows) {
    const values = `(${columns.map((column) => literalOf(column, row[column.name]))})`;
    lists.push((lists.at(-1)?.length ?? Infinity) < STATEMENT_CHARACTERS ? `${lists.pop()},${values}` : values);
  }
  return lists;
}

function literalOf({ type }: Column, text: string | null | undefined): string {
  if (text === null || text === undefined) return text === null ? "null" : "default";
  if (BYTES.test(type)) return `x'${text}'`;
  if (/^(bit|\w*int|decimal)\b/.test(type)) return text;
  const plain = /^(datetime|timestamp)/.test(type) ? text.replace(/(Z|\+00(:00)?)$/, "") : text;
  return `'${plain.replace(/['\\]/g, "$&$&")}'`;
}
