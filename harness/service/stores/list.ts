/** The list of supported stores. To add a store, create a folder with a `store.ts` and add an entry here. */
import { type Database, databasesIn, isMain } from "../store.ts";
import { mysql } from "./mysql/store.ts";
import { postgres } from "./postgres/store.ts";
import { redis } from "./redis/store.ts";
import { type FileContext, SQLITE_PREFIX, sqliteAccess } from "./sqlite/access.ts";
import type { SqlAccess, Store } from "./store.ts";

export { openFileLog } from "./files/open-log.ts";
export { keepsBooksOfQueue, namesQueue, polledListOf } from "./redis/queue-keys.ts";
export { sqliteFilesOf, sqliteLogs } from "./sqlite/file-logs.ts";
export { sqliteControls, sqliteControlsBelow } from "./sqlite/refused-writes.ts";
export { sqliteSizes } from "./sqlite/table-sizes.ts";

/**
 * The order matters: network faults and benchmark costs apply only to the first store in this list that supports them.
 */
export const STORES: readonly Store[] = [postgres, mysql, redis];

export const SQL_STORES = STORES.filter(({ sql }) => sql !== undefined);

/** The URL schemes of the SQL stores, for messages: "postgres:// or …". */
export const SQL_SCHEMES = SQL_STORES.map(({ schemes }) => `${schemes[0]}://`).join(" or ");

export function storeAt(url: string): Store | undefined {
  return STORES.find(({ schemes }) => schemes.some((scheme) => url.startsWith(`${scheme}://`)));
}

/** Returns the SQL access functions for a database URL. Throws if the store does not support SQL. */
export function sqlAt(url: string, context?: FileContext): SqlAccess {
  if (url.startsWith(SQLITE_PREFIX)) return sqliteAccess(context);
  const sql = storeAt(url)?.sql;
  if (sql === undefined) throw new Error(`expected a ${SQL_SCHEMES} URL`);
  return sql;
}

/** The databases that a benchmark measures. `urls` maps database names in the target file to their URLs. */
export function mainDatabases(urls: Readonly<Record<string, string>>): readonly Database<Store>[] {
  return databasesIn(STORES, urls).filter(isMain);
}
