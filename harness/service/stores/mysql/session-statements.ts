import type { SessionStatement } from "../../databases/session-statement.ts";
import { readMysql } from "./query.ts";

const STATEMENTS = `
  select info as query, if(state like '%lock%', null, concat(id, ' ', md5(info))) as id
  from information_schema.processlist
  where db = database() and id <> connection_id() and info is not null`;

export async function sessionStatements(
  url: string,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<readonly SessionStatement[]> {
  const [reading] = await readMysql(url, [STATEMENTS], signal, timeoutMs);
  return (reading?.rows ?? []).map(({ query, id }) => ({ text: String(query), runningId: id ? String(id) : null }));
}
