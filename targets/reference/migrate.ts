/** Applies the missing migrations in order, each of them once, even if replicas start at the same time. */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Pool, PoolClient } from "pg";
import { inTransaction } from "./idempotency/complete.ts";

/** The build does not copy SQL files, so they are read from the sources. */
const SOURCES = join(import.meta.dirname, "..", "..", "..", "targets", "reference");
/** The folders with migrations: the key layer's, and the example's. */
export const MIGRATIONS = [join(SOURCES, "idempotency"), join(SOURCES, "migrations")];

/** Any number that no other advisory lock in the database uses. */
const MIGRATION_LOCK = 7_229_100_411;

/** Without the limit of pool.ts, because reading a file may take long. */
const BEGIN = "begin; set local idle_in_transaction_session_timeout = 0";

export async function migrate(pool: Pool, directories: readonly string[]): Promise<void> {
  await inTransaction(pool, (transaction) => applyMissing(transaction, directories), BEGIN);
}

async function applyMissing(transaction: PoolClient, directories: readonly string[]): Promise<void> {
  // Other replicas wait here until this transaction ends, and then find everything applied.
  await transaction.query("select pg_advisory_xact_lock($1)", [MIGRATION_LOCK]);
  await transaction.query("create table if not exists migrations (name text primary key)");
  const { rows } = await transaction.query<{ name: string }>("select name from migrations");
  const applied = new Set(rows.map(({ name }) => name));
  const files = (await Promise.all(directories.map((one) => readdir(one, { withFileTypes: true })))).flat();
  const missing = files.filter(({ name }) => name.endsWith(".sql") && !applied.has(name));
  for (const { parentPath, name } of missing.sort((one, other) => one.name.localeCompare(other.name))) {
    await transaction.query(await readFile(join(parentPath, name), "utf8"));
    await transaction.query("insert into migrations (name) values ($1)", [name]);
  }
}
