import { readSql } from "./query.ts";
import { syntax } from "./syntax.ts";

const STATEMENT_MS = 10_000;
/** Excludes Idemproof's long-lived sessions, which are named after their database. */
const OTHER_CLIENTS = `
  select 1 from pg_stat_activity
  where datname = current_database() and pid <> pg_backend_pid() and backend_type = 'client backend'
    and application_name <> current_database()`;

export async function isInUse(url: string, signal: AbortSignal): Promise<boolean> {
  const readings = await readSql(url, [syntax.columns, OTHER_CLIENTS], signal, STATEMENT_MS);
  return readings.some(({ rows }) => rows.length > 0);
}
