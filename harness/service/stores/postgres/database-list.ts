/**
 * Lists the additional databases on a PostgreSQL server. Each checkpoint needs that list, so if possible it is fetched
 * in the same query that reads the main database.
 */
import type { PostgresSession } from "./session.ts";

export interface ListedDatabase {
  readonly name: string;
  /** See `DatabaseList.visitsOf`. */
  readonly visits: string | null;
}

/** Excludes templates, because the service cannot copy a template while Idemproof is connected to it. */
const DATABASES = `from pg_database
  where datallowconn and not datistemplate and datname !~ 'template$|^template' and datname <> current_database()`;
/** The number of sessions so far, if only ours is open. A session is counted before it leaves the list of backends. */
const VISITS = "case pg_stat_get_db_numbackends(oid) when 1 then nullif(pg_stat_get_db_sessions(oid), 0) end";
/** Before version 15, statistics arrive late. */
const COUNTS_VISITS =
  "select current_setting('server_version_num')::int >= 150000 and current_setting('track_counts')::bool as counts";

/** Returns an SQL expression for this server, whose value is a JSON array of `ListedDatabase`. */
export async function listingFor(session: PostgresSession): Promise<string> {
  const { counts } = (await session.query(COUNTS_VISITS)).rows[0];
  const entry = `json_build_object('name', datname, 'visits', (${counts ? VISITS : "null"})::text)`;
  return `to_json(array(select ${entry} ${DATABASES} order by datname))`;
}
