/** Lists the additional databases on a PostgreSQL server. */

import type { DatabaseList } from "../further-databases.ts";
import { renewedSession } from "./renewed-session.ts";
import { openRestorable } from "./restorable.ts";
import { withDatabase } from "./server-session.ts";
import { PostgresSession } from "./session.ts";

/** Excludes templates, because the service cannot copy a template while Idemproof is connected to it. */
const NAMES = `select datname as name from pg_database
  where datallowconn and not datistemplate and datname !~ 'template$|^template' and datname <> current_database() order by 1`;

export async function openDatabaseList(url: string, signal: AbortSignal): Promise<DatabaseList> {
  const session = await renewedSession(() => PostgresSession.open(url, { signal, name: "idemproof-checkpoints" }));
  return {
    names: async () =>
      (await (await session.current()).query({ name: "databases", text: NAMES })).rows.map(({ name }) => name),
    open: (name) => openRestorable(withDatabase(url, name), signal),
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}
