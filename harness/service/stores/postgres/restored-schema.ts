/** What a restore must know about the tables and sequences of a database. */
import type { TypedColumn } from "../column-types.ts";
import type { PostgresSession } from "./session.ts";

export interface RestoredTable {
  /** The name that reports show. */
  readonly name: string;
  readonly id: string;
  /**
   * A fingerprint of the table's storage. It changes when rows move or columns are replaced, as after `truncate` or a
   * new partition.
   */
  readonly storage: string;
  /** The quoted name with its schema. */
  readonly stored: string;
  /** The table for a `from` clause. It includes partitions, but not inheriting tables. */
  readonly source: string;
  readonly key: readonly string[];
  readonly unique: readonly string[];
  readonly isUnlogged: boolean;
  readonly columns: readonly (TypedColumn & { quoted: string; isGenerated: boolean })[];
  /** Statements that disable and enable the triggers that fire even in the replica role. */
  readonly triggers: readonly { off: string; on: string }[];
}

export interface Sequence extends Readonly<Record<"name" | "stored" | "start" | "step" | "min" | "max", string>> {
  readonly isCached: boolean;
  /**
   * The table whose primary keys this sequence issues. Null if there is none, or if large ids may overflow a column,
   * such as a `smallint` key or foreign key.
   */
  readonly table: string | null;
}

/** A schema in the sense of SQL. Its name is quoted. */
export type Namespace = Readonly<Record<"name" | "id", string>>;

export interface Schema {
  readonly namespaces: readonly Namespace[];
  readonly tables: readonly RestoredTable[];
  readonly sequences: readonly Sequence[];
  readonly idTables: ReadonlyMap<string, string>;
}

/** The name prefix of a `WriteLog`'s schema and triggers. */
export const WRITE_LOG = "idemproof_log_";

const RELATIONS = "pg_class t join pg_namespace space on space.oid = relnamespace";
const IS_OF_USER = `nspname !~ '^(pg_|${WRITE_LOG})' and nspname not in ('information_schema', 'idemproof_faults')`;
const NAMES = `case nspname when 'public' then relname::text else nspname || '.' || relname end as name,
  format('%I.%I', nspname, relname) as stored`;

/** Computes a hash that changes with every schema change. System objects have ids below 16384. */
export const SCHEMA_MARK = `
  with own as (select oid, xmin from pg_class where oid >= 16384 and relpersistence <> 't' and relkind in ('r', 'p', 'S'))
  select concat_ws(' ', (select sum(hashtext(xmin::text)) from own),
    (select sum(hashtext(xmin::text)) from pg_namespace where oid >= 16384 and ${IS_OF_USER}),
    (select sum(hashtext(xmin::text)) from pg_attribute
      where attrelid >= 16384 and attnum > 0 and (attrelid in (select oid from own)) is true)) as mark`;

const TABLES = `
  select ${NAMES}, format('%s %I.%I', case relkind when 'r' then 'only' end, nspname, relname) as source,
    relpersistence = 'u' as "isUnlogged", t.oid::text as id, concat_ws(' ', relfilenode, relnatts,
      array(select pg_relation_filenode(relid) from pg_partition_tree(t.oid) where relkind = 'p' order by 1)) as storage,
    array(select attname::text from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any(conkey)
      where conrelid = t.oid and contype = 'p' order by attnum) as key,
    array(select distinct attname::text from pg_index
      join pg_attribute on attrelid = indrelid and attnum = any(indkey[0:indnkeyatts - 1])
      where indrelid = t.oid and indisunique and not indisprimary) as unique,
    array(select json_build_object('name', attname, 'quoted', quote_ident(attname),
        'type', format_type(atttypid, atttypmod), 'isGenerated', attgenerated <> '',
        'isReference', exists(select from pg_constraint where conrelid = t.oid and contype = 'f' and attnum = any(conkey)))
      from pg_attribute where attrelid = t.oid and attnum > 0 and not attisdropped order by attnum) as columns,
    array(select json_build_object('off', format('alter table %s disable trigger %I', tgrelid::regclass, tgname),
        'on', format('alter table %s enable %s trigger %I', tgrelid::regclass,
          case tgenabled when 'A' then 'always' else 'replica' end, tgname))
      from pg_trigger where tgrelid = t.oid and tgenabled in ('A', 'R') and tgname !~ '^${WRITE_LOG}') as triggers
  from ${RELATIONS} where relkind in ('r', 'p') and not relispartition and ${IS_OF_USER} order by 1`;

/**
 * SQL that finds the table whose primary keys a sequence issues. Hibernate and others do not declare `owned by`, so it
 * also matches by name: `orders_seq` belongs to `orders`.
 */
const TABLE_OF_SEQUENCE = `
  select conrelid::text from pg_constraint join pg_attribute on attrelid = conrelid and array[attnum] = conkey
  where contype = 'p' and atttypid in ('int4'::regtype, 'int8'::regtype) and seqincrement > 0 and seqmax >= 2147483647
    and conrelid = coalesce(owner.refobjid, (select oid from pg_class
      where relnamespace = t.relnamespace and relname = regexp_replace(t.relname, '(_id)?_seq(uence)?$', '')::name))
    and attnum = coalesce(owner.refobjsubid, attnum)
    and conrelid not in (select confrelid from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any(conkey)
      where contype = 'f' and atttypid = 'int2'::regtype)`;

const SEQUENCES = `
  select ${NAMES}, seqstart::text as start, seqincrement::text as step, seqmin::text as min, seqmax::text as max,
    seqcache > 1 as "isCached", (${TABLE_OF_SEQUENCE}) as "table"
  from ${RELATIONS} join pg_sequence on seqrelid = t.oid
    left join pg_depend owner on classid = 'pg_class'::regclass and objid = t.oid and deptype in ('a', 'i') and refobjsubid > 0
  where ${IS_OF_USER} order by 1`;

const NAMESPACES = `select quote_ident(nspname) as name, oid::text as id from pg_namespace where ${IS_OF_USER} order by 1`;

export async function readSchema(session: PostgresSession): Promise<Schema> {
  const tables = (await session.query<RestoredTable>(TABLES)).rows.filter(({ columns }) => columns.length > 0);
  const { rows: sequences } = await session.query<Sequence>(SEQUENCES);
  const pairs = sequences.flatMap((one) =>
    tables.filter(({ id }) => id === one.table).map(({ name }) => [one.name, name] as const),
  );
  const { rows: namespaces } = await session.query<Namespace>(NAMESPACES);
  return { namespaces, tables, sequences, idTables: new Map(pairs) };
}
