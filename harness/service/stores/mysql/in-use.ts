import { readMysql } from "./query.ts";
import { syntax } from "./syntax.ts";

const STATEMENT_MS = 10_000;
const OTHER_CLIENTS = "select 1 from information_schema.processlist where db = database() and id <> connection_id()";

export async function isInUse(url: string, signal: AbortSignal): Promise<boolean> {
  const readings = await readMysql(url, [syntax.columns, OTHER_CLIENTS], signal, STATEMENT_MS);
  return readings.some(({ rows }) => rows.length > 0);
}
