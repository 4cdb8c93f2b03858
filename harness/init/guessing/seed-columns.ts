/** Reads from the database catalogue which values a new row needs. */

import type { WatchedDatabase } from "../../operations/detect/ground-truth/watched-database.ts";
import { bare } from "../../service/stores/written-row.ts";
import type { SqlKind } from "../project/stacks/stack.ts";

export interface Column {
  /** `table` and `name` are quoted for use in SQL. */
  readonly table: string;
  readonly name: string;
  /** The type with its length or precision. It is `enum` for any enum, and the base type for a domain. */
  readonly type: string;
  /** The column is `not null` and has no default. */
  readonly isRequired: boolean;
  readonly isPrimary: boolean;
  /** The column that the foreign key references. An empty `name` means the primary key. */
  readonly parent?: { readonly table: string; readonly name: string } | undefined;
  /** The PostgreSQL sequence that generates the column's values. */
  readonly sequence?: string | undefined;
  /** The first value that the column's enum or check constraint allows. */
  readonly choice?: string | undefined;
}

const QUERIES: Readonly<Record<SqlKind, string>> = {
  postgres: `
    select attrelid::regclass::text as owner, quote_ident(attname) as name,
      case typtype when 'e' then 'enum' when 'd' then format_type(typbasetype, typtypmod)
        else format_type(atttypid, atttypmod) end as type,
      pg_get_serial_sequence(attrelid::regclass::text, attname) as sequence,
      (attnotnull and not atthasdef and attidentity = '')::int as required,
      (select count(*) from pg_constraint where conrelid = attrelid and contype = 'p' and attnum = any(conkey)) as prime,
      key.confrelid::regclass::text as parent,
      (select p.attname from pg_attribute p where p.attrelid = key.confrelid and p.attnum = key.confkey[1]) as target,
      coalesce(
        (select quote_literal(enumlabel) from pg_enum where enumtypid = atttypid order by enumsortorder limit 1),
        (select pg_get_constraintdef(oid) from pg_constraint where conrelid = attrelid and contype = 'c'
          and conkey = array[attnum] and pg_get_constraintdef(oid) like '%ANY%' limit 1)) as choices
    from pg_attribute join pg_class on pg_class.oid = attrelid join pg_type on pg_type.oid = atttypid
      left join pg_constraint key on key.conrelid = attrelid and key.contype = 'f' and key.conkey = array[attnum]
    where relkind in ('r', 'p') and not relispartition and attnum > 0 and not attisdropped and attgenerated = ''
      and relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
    order by 1, attnum`,
  mysql: `
    select concat('\`', c.table_name, '\`') as owner, concat('\`', c.column_name, '\`') as name,
      cast(column_type as char) as type, cast(column_type as char) as choices,
      is_nullable = 'NO' and column_default is null and extra = '' as required, column_key = 'PRI' as prime,
      referenced_table_name as parent, referenced_column_name as target
    from information_schema.columns c left join information_schema.key_column_usage k
      on (k.table_schema, k.table_name, k.column_name) = (c.table_schema, c.table_name, c.column_name)
      and referenced_table_name is not null
    where c.table_schema = database() order by 1, c.ordinal_position`,
  sqlite: `
    select '"' || t.name || '"' as owner, '"' || c.name || '"' as name, lower(c.type) as type, c.pk as prime,
      (c."notnull" or c.pk) and c.dflt_value is null and not (c.pk and lower(c.type) = 'integer') as required,
      k."table" as parent, k."to" as target
    from sqlite_schema t join pragma_table_info(t.name) c left join pragma_foreign_key_list(t.name) k on k."from" = c.name
    where t.type = 'table' and t.rootpage > 0 and t.name not like 'sqlite%' order by 1, c.cid`,
};

export async function columnsOf(database: WatchedDatabase, kind: SqlKind): Promise<readonly Column[]> {
  const rows = await database.query(QUERIES[kind]);
  // Removes duplicates. The query returns a row per foreign key, and an ORM may add the same key at each start.
  const distinct = new Map(rows.map((row) => [JSON.stringify([row["owner"], row["name"]]), row]));
  return [...distinct.values()].map(({ owner, name, type, required, prime, parent, target, choices, sequence }) => ({
    table: String(owner),
    name: String(name),
    type: String(type).replace(/^(enum|set)\(.*/s, "enum"),
    isRequired: Number(required) > 0,
    isPrimary: Number(prime) > 0,
    parent: parent ? { table: bare(String(parent)), name: String(target ?? "") } : undefined,
    sequence: sequence ? String(sequence) : undefined,
    choice: firstTextIn(String(choices)),
  }));
}

/** The first string literal in `sql`. Skips identifiers in double quotes, which may contain a single quote. */
function firstTextIn(sql: string): string | undefined {
  const texts = [...sql.matchAll(/"[^"]*"|'((?:[^']|'')*)'/g)].flatMap(([, text]) => text ?? []);
  return texts[0]?.replaceAll("''", "'");
}
