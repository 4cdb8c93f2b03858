/**
 * Detects when a user-provided server, which all environments share, runs out of connections. The service then returns
 * errors that are not its fault.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { placeOf } from "../../network/address.ts";
import { openServerSession } from "./server-session.ts";

/** This interval is short enough, because a pool keeps its connections for much longer. */
const LOOK_EVERY_MS = 100;

/** Returns no row once the run's database is dropped. Every user may read these columns. */
const REACHED_LIMIT = `
  select case
    when total >= current_setting('max_connections')::int - case when rolsuper then 0 else reserved end
      then 'max_connections = ' || current_setting('max_connections')
    when not rolsuper and rolconnlimit between 0 and own
      then 'the role has connection limit ' || rolconnlimit
  end as reached
  from pg_roles, pg_database, (
    select count(*) as total, count(*) filter (where usename = session_user) as own,
      current_setting('superuser_reserved_connections')::int
        + coalesce(current_setting('reserved_connections', true)::int, 0) as reserved
    from pg_stat_activity where datid is not null and usesysid is not null) sessions
  where rolname = session_user and datname = $1`;

/** Watches until `database` is dropped. The function that it returns says which limit was reached, or null. */
export function watchConnections(url: string, database: string): () => string | null {
  let reached: string | null = null;
  const watch = async (): Promise<void> => {
    // Connect outside the run's database, so that no fault ends the session.
    await using session = await openServerSession(url, { isBackground: true });
    while (reached === null) {
      const [row] = (await session.query<{ reached: string | null }>(REACHED_LIMIT, [database])).rows;
      if (row === undefined) return;
      reached = row.reached;
      await sleep(LOOK_EVERY_MS, undefined, { ref: false });
    }
  };
  // Ignore errors, because a lost server is detected at the end of the run.
  watch().catch(() => undefined);
  return () =>
    reached &&
    `PostgreSQL at ${placeOf(url)} had no connection left (${reached}), because several environments of the service share it: raise the limit, give the service smaller pools, or leave --database out`;
}
