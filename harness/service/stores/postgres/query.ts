/** Runs the target file's queries for effects against PostgreSQL. */

import { readEach } from "../query-failed.ts";
import { checkSize, type Reading, type Row } from "../reading.ts";
import { PostgresSession, statementLimit } from "./session.ts";

/** Rows are fetched in parts, so that a query for too many rows ends early. */
const FIRST_FETCH_ROWS = 100;
const FETCH_ROWS_MAX = 5_000;
const FETCH_CHARACTERS = 4 * 1024 * 1024;

/**
 * Reads the results of all queries as of one moment, in a transaction that cannot write. Otherwise an operation that
 * completes between two queries would be in one result and not in the other.
 */
export async function readSql(
  url: string,
  queries: readonly string[],
  signal: AbortSignal,
  timeoutMs: number,
): Promise<readonly Reading[]> {
  await using session = await PostgresSession.open(url, {
    connectMs: timeoutMs,
    statementMs: timeoutMs,
    name: "idemproof books",
    signal,
  });
  await session.query(`begin isolation level repeatable read read only; ${statementLimit(timeoutMs)}`);
  return await readEach(queries, (sql) => fetchAll(session, sql));
}

async function fetchAll(session: PostgresSession, sql: string): Promise<Reading> {
  // Use the extended protocol, so that a query with several statements is rejected.
  await session.query({
    text: `declare books no scroll cursor for ${sql.replace(/[;\s]+$/, "")}`,
    queryMode: "extended",
  } as { text: string });
  const rows: Row[] = [];
  let characters = 0;
  for (let size = FIRST_FETCH_ROWS; ; ) {
    const part = await session.query<Row>(`fetch forward ${size} from books`);
    rows.push(...part.rows);
    const fetched = JSON.stringify(part.rows).length;
    characters += fetched;
    checkSize(rows.length, characters);
    if (part.rows.length < size) {
      await session.query("close books");
      return { columns: part.fields.map(({ name }) => name), rows };
    }
    size = Math.max(1, Math.min(FETCH_ROWS_MAX, Math.floor((FETCH_CHARACTERS * size) / fetched)));
  }
}
