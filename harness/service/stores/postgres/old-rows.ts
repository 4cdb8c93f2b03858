/** Gets the values that a row had before its first update. By default, the change stream lacks them. */
import type { Cell } from "../written-row.ts";
import { DatabaseError, type PostgresSession, statementLimit } from "./session.ts";
import type { StoredTable } from "./table-shapes.ts";

/** The lock timeout is short, because the target's statements queue behind Idemproof's lock request. */
const LOCK_MS = 200;
const READ_MS = 5_000;
/** The limits for all tables of one database together, because their rows stay in memory. */
const READ_BYTES_MAX = 2 ** 24;
const READ_ROWS_MAX = 50_000;

/** SQL that stops our DDL from firing the service's event triggers. It has an effect only for superusers. */
export const WITHOUT_EVENT_TRIGGERS =
  "select set_config('session_replication_role', 'replica', true) where current_setting('is_superuser') = 'on'";

/**
 * Finds the tables whose change stream the service may consume. Their replica identity must stay: a change would alter
 * the service's messages, and PostgreSQL rejects updates if a publication lacks an identity column.
 */
const REPLICATED = `
  select format('%I.%I', nspname, relname) as name
  from pg_class t join pg_namespace on pg_namespace.oid = relnamespace
  where relkind = 'r' and (
    exists (select from pg_replication_slots
      where database = current_database() and plugin <> 'pgoutput' and slot_name !~ '^idemproof_[0-9a-f]{16}$')
    or exists (select from pg_publication_tables p, pg_class c join pg_namespace n on n.oid = c.relnamespace
      where (p.schemaname, p.tablename) = (n.nspname, c.relname)
        and (c.oid = t.oid or c.oid in (select relid from pg_partition_ancestors(t.oid)))))`;

/**
 * Builds a select list that formats a table's columns as `test_decoding` does. Virtual columns are skipped, because
 * `test_decoding` has no value for them.
 */
const COLUMNS = `
  select string_agg(format(case when atttypid = 'bool'::regtype then '%1$I::text as %1$I'
    when atttypid in ('bit'::regtype, 'varbit'::regtype) then $$'B''' || %1$I::text || '''' as %1$I$$
    else '%I' end, attname), ', ' order by attnum) as list
  from pg_attribute where attrelid = $1::regclass and attnum > 0 and not attisdropped and attgenerated <> 'v'`;

const AS_TEXTS = { getTypeParser: () => (text: string) => text };

/**
 * Sets `replica identity full`, and returns the updated tables. The setting is permanent, so use this only on a
 * database that ends with the run.
 */
export async function withFullIdentity(
  session: PostgresSession,
  tables: ReadonlyMap<string, StoredTable>,
): Promise<ReadonlyMap<string, StoredTable>> {
  const replicated = new Set((await session.query<{ name: string }>(REPLICATED)).rows.map(({ name }) => name));
  const changed = new Map(tables);
  for (const [name, table] of tables) {
    if (!lacksOldRows(table) || replicated.has(name)) continue;
    const alter = `alter table ${name} replica identity full`;
    const done = await unlessRefused(
      session.query(`${WITHOUT_EVENT_TRIGGERS}; set local lock_timeout = ${LOCK_MS}; ${alter}`),
    );
    if (done !== null) changed.set(name, { ...table, logsOldRows: true });
  }
  return changed;
}

/**
 * Yields the rows of the tables whose old values the stream still lacks, smallest table first. Call this function after
 * the slot is created, so that the stream corrects rows that change meanwhile.
 */
export async function* presentRows(
  session: PostgresSession,
  tables: ReadonlyMap<string, StoredTable>,
): AsyncIterable<readonly [StoredTable, readonly Cell[]]> {
  const wanted = [...tables].filter(([, table]) => lacksOldRows(table) && table.shape.primaryKey.length > 0);
  let [bytesLeft, rowsLeft] = [READ_BYTES_MAX, READ_ROWS_MAX];
  for (const [name, table] of wanted.sort(([, one], [, other]) => one.bytes - other.bytes)) {
    bytesLeft -= table.bytes;
    if (bytesLeft < 0) return;
    const rows = (await unlessRefused(rowsOf(session, name, rowsLeft))) ?? [];
    rowsLeft -= rows.length;
    for (const row of rows) yield [table, Object.entries(row).map(([column, text]) => cellOf(column, text))];
  }
}

function lacksOldRows({ needsOldRows, logsOldRows, isUnlogged }: StoredTable): boolean {
  return needsOldRows && !logsOldRows && !isUnlogged;
}

async function rowsOf(session: PostgresSession, table: string, limit: number) {
  await session.query(`begin read only; set local lock_timeout = ${LOCK_MS}; ${statementLimit(READ_MS)}`);
  try {
    const [columns] = (await session.query<{ list: string }>(COLUMNS, [table])).rows;
    const text = `select ${columns?.list} from only ${table} limit ${limit}`;
    return (await session.query<Record<string, string | null>>({ text, types: AS_TEXTS })).rows;
  } finally {
    await session.query("rollback");
  }
}

function cellOf(column: string, text: string | null): Cell {
  return { column: `"${column.replaceAll('"', '""')}"`, type: "", text };
}

/**
 * Returns null if the table is in use or the user lacks a privilege. The log reports the table if an old value is
 * missing later.
 */
function unlessRefused<Value>(work: Promise<Value>): Promise<Value | null> {
  return work.catch((error: unknown) => {
    if (error instanceof DatabaseError) return null;
    throw error;
  });
}
