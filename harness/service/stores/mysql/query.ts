/** Runs the target file's queries for effects against MySQL or MariaDB. */

import { readEach } from "../query-failed.ts";
import { checkSize, type Reading } from "../reading.ts";
import { MysqlSession } from "./session.ts";

/** Runs all queries on one consistent snapshot, in a read-only transaction. */
export async function readMysql(
  url: string,
  queries: readonly string[],
  signal: AbortSignal,
  timeoutMs: number,
): Promise<readonly Reading[]> {
  await using session = await MysqlSession.open(url, { connectMs: timeoutMs, statementMs: timeoutMs, signal });
  await session.query("set session transaction isolation level repeatable read");
  await session.query("start transaction with consistent snapshot, read only");
  return await readEach(queries, (sql) => {
    let characters = 0;
    return session.query(sql, (row, rows) => {
      characters += JSON.stringify(row).length;
      checkSize(rows, characters);
    });
  });
}
