/** Updates column values in one row of a database that the run owns. */
import type { RowRewrite } from "../changes/change-log.ts";
import { updateStatement } from "../update-statement.ts";
import { PostgresSession, statementLimit } from "./session.ts";

/** If a row stays locked for longer than this, it is not changed. */
const LOCK_MS = 2_000;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

export function rewriteAt(url: string, signal: AbortSignal): RowRewrite {
  return async (row, cells) => {
    const table = row.table.name.split(".").map(quoted).join(".");
    await using session = await PostgresSession.open(url, { statementMs: LOCK_MS, signal });
    await session.query(`${statementLimit(LOCK_MS)}; ${updateStatement(row, cells, { table, name: quoted })}`);
  };
}
