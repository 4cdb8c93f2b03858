/** Counts statements and bytes in a database of the user. Unlike `costs.ts`, this leaves nothing in it. */
import { messageOf } from "../../../core/fail.ts";
import type { Calls } from "../calls.ts";
import type { CommandCounter } from "../request-costs.ts";
import type { StoreBytes } from "../store.ts";
import { PostgresSession } from "./session.ts";

/** Leaves out this query itself. */
const CALLS = `
  select queryid::text as id, sum(calls)::float8 as calls from pg_stat_statements
  where dbid = (select oid from pg_database where datname = current_database()) and queryid is not null
    and query not like '%pg_stat_statements%'
  group by queryid`;

/** The first page of an index holds no entries. */
const TABLE = `
  select oid::regclass::text as name,
    (select coalesce(sum(pg_relation_size(indexrelid) - 8192), 0)::float8 from pg_index where indrelid = pg_class.oid) as index
  from pg_class where lower(relname) = $1 and relkind = 'r' order by pg_total_relation_size(oid) desc limit 1`;

/** Returns the reason if the server does not count statements. */
export async function statementCounter(url: string): Promise<CommandCounter | string> {
  const session = await PostgresSession.open(url);
  const calls = async (): Promise<Calls> => {
    const { rows } = await session.query<{ id: string; calls: number }>(CALLS);
    return Object.fromEntries(rows.map((one) => [one.id, one.calls]));
  };
  try {
    // The transaction is never committed, so a new extension is gone with the session.
    await session.query("begin");
    await session.query("create extension if not exists pg_stat_statements");
    await calls();
    return { cost: "statements", calls, [Symbol.asyncDispose]: () => session[Symbol.asyncDispose]() };
  } catch (error) {
    await session[Symbol.asyncDispose]();
    return `PostgreSQL needs pg_stat_statements in shared_preload_libraries, and as an extension (${messageOf(error)})`;
  }
}

/** The bytes of the rows of a table, and the pages of its indexes. `table` is in lower case. */
export async function tableSize(url: string, table: string): Promise<StoreBytes & { readonly records: number }> {
  await using session = await PostgresSession.open(url);
  const [found] = (await session.query<{ name: string; index: number }>(TABLE, [table])).rows;
  if (found === undefined) return { records: 0, row: 0, index: 0 };
  const sums = `select count(*)::float8 as records, sum(pg_column_size(one.*))::float8 as row from ${found.name} one`;
  const [sum] = (await session.query<{ records: number; row: number | null }>(sums)).rows;
  return { records: sum?.records ?? 0, row: sum?.row ?? 0, index: found.index };
}
