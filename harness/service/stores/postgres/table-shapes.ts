/** The columns, keys, and references of the target's tables. */
import type { TableShape } from "../changes/change-log.ts";
import { withGuessedReferences } from "../guessed-references.ts";
import type { Cell } from "../written-row.ts";
import type { ValueForm } from "./plain-values.ts";
import { WRITE_LOG } from "./restored-schema.ts";
import type { PostgresSession } from "./session.ts";

export interface StoredTable {
  /** A partition has the shape of its parent table. */
  readonly shape: TableShape;
  /** How to convert the values of `money` and array columns. */
  readonly forms: ReadonlyMap<string, ValueForm>;
  /** The id of the table, or of its parent if it is a partition. A recreated table gets a new id. */
  readonly oid: string;
  readonly isUnlogged: boolean;
  /** Whether the log contains the whole old row for an update or a delete. */
  readonly logsOldRows: boolean;
  /**
   * Whether old values cannot be derived from earlier log entries, because the table already has rows or has no primary
   * key.
   */
  readonly needsOldRows: boolean;
  readonly bytes: number;
  /** The default values that `add column … default` gave to existing rows. */
  readonly added: readonly Cell[];
}

const SHOWN_NAME = "case nspname when 'public' then relname::text else nspname || '.' || relname end";
const nameOf = (oid: string): string =>
  `(select ${SHOWN_NAME} from pg_class named join pg_namespace space on space.oid = relnamespace where named.oid = ${oid})`;

const TABLES = `
  select format('%I.%I', nspname, relname) as stored, ${nameOf("coalesce(pg_partition_root(t.oid), t.oid)")} as name,
    coalesce(pg_partition_root(t.oid), t.oid)::oid::text as oid,
    relpersistence = 'u' as is_unlogged, relreplident = 'f' as is_full, pg_relation_size(t.oid) > 0 as has_rows,
    pg_table_size(t.oid)::float8 as bytes,
    (select json_agg(json_build_object('column', quote_ident(attname), 'type', '', 'text', case when atttypid = 'bool'::regtype
        then (attmissingval::text::bool[])[1]::text else (attmissingval::text::text[])[1] end))
      from pg_attribute where attrelid = t.oid and atthasmissing and not attisdropped) as added,
    (select json_object_agg(attname, typcategory order by attnum) from pg_attribute join pg_type on pg_type.oid = atttypid
      where attrelid = t.oid and attnum > 0 and not attisdropped) as columns,
    (select json_object_agg(attname, json_build_object('isArray', own.typcategory = 'A', 'isNumber', part.typcategory = 'N',
        'moneyScale', case when part.typoutput = 'cash_out'::regproc then scale(1::money::numeric) end))
      from pg_attribute join pg_type own on own.oid = atttypid
        join pg_type part on part.oid = coalesce(nullif(own.typelem, 0), own.oid)
      where attrelid = t.oid and attnum > 0 and own.typoutput in ('cash_out'::regproc, 'array_out'::regproc)) as forms,
    (select json_agg(attname) from pg_constraint join pg_attribute on attrelid = conrelid and attnum = any(conkey)
      where conrelid = t.oid and contype = 'p') as primary_key,
    (select json_object_agg(attname, ${nameOf("confrelid")})
      from pg_constraint join pg_attribute on attrelid = conrelid and conkey = array[attnum]
      where conrelid = t.oid and contype = 'f') as foreign_keys
  from pg_class t join pg_namespace on pg_namespace.oid = relnamespace
  where relkind = 'r' and nspname !~ '^(pg_|${WRITE_LOG})' and nspname not in ('information_schema', 'idemproof_faults')`;

interface Row {
  readonly stored: string;
  readonly name: string | null;
  readonly oid: string;
  readonly is_unlogged: boolean;
  readonly is_full: boolean;
  readonly has_rows: boolean | null;
  readonly bytes: number | null;
  readonly added: readonly Cell[] | null;
  readonly columns: Readonly<Record<string, string>> | null;
  readonly forms: Readonly<Record<string, ValueForm>> | null;
  readonly primary_key: readonly string[] | null;
  readonly foreign_keys: Readonly<Record<string, string>> | null;
}

/** The column kind for each `pg_type.typcategory`. */
const KINDS: TableShape["columns"] = { N: "number", B: "boolean", D: "time" };

/** Returns the tables by the names that the log uses. */
export async function storedTables(session: PostgresSession): Promise<ReadonlyMap<string, StoredTable>> {
  const { rows } = await session.query<Row>(TABLES);
  const names = rows.flatMap(({ name }) => name ?? []);
  return new Map(
    rows.map((row) => {
      const columns = Object.entries(row.columns ?? {});
      const declared = {
        name: row.name ?? row.stored,
        columns: Object.fromEntries(columns.map(([column, category]) => [column, KINDS[category] ?? "other"])),
        primaryKey: row.primary_key ?? [],
        references: row.foreign_keys ?? {},
      };
      const shape = withGuessedReferences(declared, names);
      const forms = new Map(Object.entries(row.forms ?? {}));
      const needsOldRows = row.primary_key === null || row.has_rows === true;
      const facts = { oid: row.oid, isUnlogged: row.is_unlogged, logsOldRows: row.is_full, bytes: row.bytes ?? 0 };
      return [row.stored, { shape, forms, needsOldRows, added: row.added ?? [], ...facts }];
    }),
  );
}
