/** Lists the additional databases on a PostgreSQL server. */

import type { DatabaseList } from "../further-databases.ts";
import { renewedSession } from "./renewed-session.ts";
import { openRestorable } from "./restorable.ts";
import { withDatabase } from "./server-session.ts";
import { PostgresSession } from "./session.ts";

/** Excludes templates, because the service cannot copy a template while Idemproof is connected to it. */
const DATABASES = `from pg_database
  where datallowconn and not datistemplate and datname !~ 'template$|^template' and datname <> current_database() order by 1`;
/** The number of sessions so far, if only ours is open. A session is counted before it leaves the list of backends. */
const VISITS = "case pg_stat_get_db_numbackends(oid) when 1 then nullif(pg_stat_get_db_sessions(oid), 0) end";
/** Before version 15, statistics arrive late. */
const COUNTS_VISITS =
  "select current_setting('server_version_num')::int >= 150000 and current_setting('track_counts')::bool as counts";

export async function openDatabaseList(url: string, signal: AbortSignal): Promise<DatabaseList> {
  const session = await renewedSession(() => PostgresSession.open(url, { signal, name: "idemproof-checkpoints" }));
  const { counts } = (await (await session.current()).query(COUNTS_VISITS)).rows[0];
  const text = `select datname as name, ${counts ? VISITS : "null"} as visits ${DATABASES}`;
  let found: readonly { name: string; visits: string | null }[] = [];
  return {
    names: async () => {
      found = (await (await session.current()).query({ name: "databases", text })).rows;
      return found.map(({ name }) => name);
    },
    visitsOf: (name) => found.find((one) => one.name === name)?.visits ?? undefined,
    open: (name) => openRestorable(withDatabase(url, name), signal),
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}
