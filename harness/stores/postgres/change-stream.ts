/**
 * The rows that are written to a PostgreSQL database, from its write-ahead log. The slot is temporary: the server drops
 * it with the session, however Idemproof ends.
 */
import { randomBytes } from "node:crypto";
import type { ChangeStream } from "../store.ts";
import type { WrittenRow } from "../written-row.ts";
import { decodedChange } from "./decoded-change.ts";
import { DatabaseError, PostgresSession, statementLimit } from "./session.ts";

/** A new slot waits for all open transactions that have written. */
const SLOT_MS = 3_000;
/** For one reading of a database that others write to as well. */
const CHANGES_MAX = 20_000;

const UNLOGGED = "select oid::regclass::text as owner from pg_class where relkind = 'r' and relpersistence = 'u'";

/** A text says why the server has no stream for this user. */
export async function changeStream(url: string, signal: AbortSignal): Promise<ChangeStream | string> {
  const session = await PostgresSession.open(url, { signal });
  const slot = `idemproof_${randomBytes(8).toString("hex")}`;
  try {
    await session.query(
      `${statementLimit(SLOT_MS)}; select pg_create_logical_replication_slot('${slot}', 'test_decoding', true)`,
    );
  } catch (error) {
    await session[Symbol.asyncDispose]();
    if (error instanceof DatabaseError) return error.message;
    throw error;
  }
  const read = async (): Promise<readonly WrittenRow[]> => {
    const { rows } = await session.query<{ xid: string; data: string }>(
      "select xid::text, data from pg_logical_slot_get_changes($1, null, $2)",
      [slot, CHANGES_MAX],
    );
    return underRootTables(
      session,
      rows.flatMap(({ xid, data }) => rowIn(data, xid) ?? []),
    );
  };
  return { read, omittedTables: UNLOGGED, [Symbol.asyncDispose]: () => session[Symbol.asyncDispose]() };
}

function rowIn(line: string, transaction: string): WrittenRow | null {
  const change = decodedChange(line);
  if (!change?.after) return null;
  return { table: change.table, isNew: change.kind === "insert", transaction, cells: change.after };
}

/** The stream names a partition, and a query has to name its table. */
async function underRootTables(
  session: PostgresSession,
  written: readonly WrittenRow[],
): Promise<readonly WrittenRow[]> {
  const { rows } = await session.query<{ name: string; root: string }>(
    `select format('%I.%I', nspname, relname) as name, coalesce(pg_partition_root(pg_class.oid), pg_class.oid::regclass)::text as root
     from pg_class join pg_namespace on pg_namespace.oid = relnamespace
     where format('%I.%I', nspname, relname) = any($1) and has_table_privilege(pg_class.oid, 'select')`,
    [[...new Set(written.map(({ table }) => table))]],
  );
  return written.flatMap((row) =>
    rows.filter(({ name }) => name === row.table).map(({ root }) => ({ ...row, table: root })),
  );
}
