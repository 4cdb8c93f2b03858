/** Lists the additional user databases on a MySQL server. */
import type { DatabaseList } from "../further-databases.ts";
import { openRestorable } from "./restorable.ts";
import { WRITE_LOG } from "./restored-schema.ts";
import { MysqlSession } from "./session.ts";

const NAMES = `select schema_name as name from information_schema.schemata
  where schema_name not in ('mysql', 'sys', 'information_schema', 'performance_schema', coalesce(database(), ''))
    and locate('${WRITE_LOG}', schema_name) <> 1 order by 1`;

export async function openDatabaseList(url: string, signal: AbortSignal): Promise<DatabaseList> {
  const session = await MysqlSession.open(url, { signal });
  return {
    names: async () => (await session.query(NAMES)).rows.map(({ name }) => String(name)),
    open: (name) => openRestorable(Object.assign(new URL(url), { pathname: encodeURIComponent(name) }).href, signal),
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}
