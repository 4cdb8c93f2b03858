/** Updates column values in one row of a database that the run owns. */
import type { RowRewrite } from "../changes/change-log.ts";
import { updateStatement } from "../update-statement.ts";
import { quoted } from "./restored-schema.ts";
import { MysqlSession } from "./session.ts";

/** If a row stays locked for longer than this, it is not changed. */
const LOCK_MS = 2_000;

export function rewriteAt(url: string, signal: AbortSignal): RowRewrite {
  return async (row, cells) => {
    await using session = await MysqlSession.open(url, { statementMs: LOCK_MS, signal });
    // Use UTC, because the change log reports `timestamp` values in UTC.
    await session.query("set time_zone = '+00:00', sql_mode = 'NO_BACKSLASH_ESCAPES'");
    await session.query(updateStatement(row, cells, { table: quoted(row.table.name), name: quoted }));
  };
}
