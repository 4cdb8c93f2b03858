/**
 * Copies the data folder of a running PostgreSQL. After `checkpoint`, the files are consistent while the write-ahead
 * log does not grow. A server that starts from the copy runs crash recovery and loses nothing.
 */
import { PostgresSession } from "./session.ts";

/** How often the copy is tried. It is invalid if autovacuum or the background writer writes to the log meanwhile. */
const TRIES_MAX = 3;
/**
 * Finds obstacles to a live copy. Crash recovery empties unlogged tables, which other databases may also have, and
 * loses open transactions.
 */
const OBSTACLES = `
  select from pg_class where relpersistence = 'u'
  union all select from pg_database where not datistemplate and datname not in ('postgres', current_database())
  union all select from pg_stat_activity where backend_type = 'client backend' and backend_xid is not null`;

/** Returns false if the server must be stopped to get a correct copy. */
export async function copyWhileRunning(url: string, copy: () => Promise<void>): Promise<boolean> {
  await using session = await PostgresSession.open(`${url}?sslmode=disable`);
  if ((await session.query(OBSTACLES)).rows.length > 0) return false;
  const position = async () =>
    (await session.query<{ at: string }>("select pg_current_wal_insert_lsn() as at")).rows[0]?.at;
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    await session.query("checkpoint");
    const before = await position();
    // tar fails if a file changes while it reads it.
    const isCopied = await copy().then(
      () => true,
      () => false,
    );
    if (isCopied && before === (await position())) return true;
  }
  return false;
}
