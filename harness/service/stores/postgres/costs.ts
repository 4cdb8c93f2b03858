/**
 * Measures the exact database cost of one request. Requests are sent one at a time, and the server's counters are read
 * before and after each. Background work of the target affects only some samples, but every sample includes the
 * request's cost.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../core/fail.ts";
import { median } from "../../../core/median.ts";
import { type Calls, callsBetween, callsOfOne } from "../calls.ts";
import { type Costs, nothing } from "../request-costs.ts";
import { PostgresSession } from "./session.ts";

/** The first version with `pg_walinspect`. */
const VERSION_MIN = 15;
/** How long the statements of the idle target are counted. */
const IDLE_MS = 500;

/** A snapshot of the server's cumulative counters. */
interface Counters {
  readonly calls: Calls;
  /** Null if round trips cannot be counted for this target. */
  readonly roundTrips: number | null;
  /** The end of the write-ahead log. */
  readonly lsn: string;
  readonly walBytes: number;
  readonly atMs: number;
}

/** The stored size of all tables. It counts the bytes of rows and index entries, not whole pages. */
interface Sizes {
  readonly rowBytes: number;
  readonly indexBytes: number;
  readonly deadRows: number;
}

/**
 * Reads the statement counts and the WAL position. Without `pg_read_all_stats`, other users' statements have no
 * `queryid` and are skipped.
 */
const COUNTERS = `
  select coalesce((
      select json_object_agg(queryid, calls) from (
        select queryid, sum(calls)::float8 as calls from pg_stat_statements
        where dbid = (select oid from pg_database where datname = $1) and queryid is not null group by queryid
      ) each
    ), '{}') as calls,
    pg_current_wal_insert_lsn()::text as lsn,
    (pg_current_wal_insert_lsn() - '0/0')::float8 as wal_bytes`;

/** Counts the commit records in a WAL range. Only transactions that wrote have one, and only they need a disk flush. */
const COMMITS = `
  select coalesce(sum(count), 0)::float8 as commits from pg_get_wal_stats($1, $2, true)
  where "resource_manager/record_type" like 'Transaction/COMMIT%'`;

const USER_TABLES = `
  select t.oid, t.reltoastrelid from pg_class t join pg_namespace n on n.oid = t.relnamespace
  where t.relkind = 'r' and n.nspname not in ('pg_catalog', 'information_schema', 'idemproof_costs')`;

const SIZES = `
  with tables as (${USER_TABLES}),
  heaps as (select oid from tables union all select reltoastrelid from tables where reltoastrelid <> 0),
  rows as (
    select sum(r.tuple_len)::float8 as row_bytes, sum(r.dead_tuple_count)::float8 as dead_rows
    from heaps cross join lateral idemproof_costs.pgstattuple(heaps.oid::regclass) r
  ),
  entries as (
    select sum(case when e.leaf_pages > 0 then e.leaf_pages * 8192 * e.avg_leaf_density / 100 else 0 end)::float8 as index_bytes
    from pg_index i join heaps on heaps.oid = i.indrelid
    join pg_class c on c.oid = i.indexrelid join pg_am m on m.oid = c.relam and m.amname = 'btree'
    cross join lateral idemproof_costs.pgstatindex(i.indexrelid::regclass) e
  )
  select coalesce(row_bytes, 0) as row_bytes, coalesce(dead_rows, 0) as dead_rows, coalesce(index_bytes, 0) as index_bytes
  from rows, entries`;

export class DatabaseCostMeter implements AsyncDisposable {
  /** Connected to another database of the server, so that its own statements are not counted. */
  readonly #counting: PostgresSession;
  readonly #sizing: PostgresSession;
  readonly #database: string;
  readonly #roundTrips: (() => number) | null;
  #idle: { readonly calls: Calls; readonly ms: number } | null = null;

  private constructor(
    counting: PostgresSession,
    sizing: PostgresSession,
    database: string,
    roundTrips: (() => number) | null,
  ) {
    this.#counting = counting;
    this.#sizing = sizing;
    this.#database = database;
    this.#roundTrips = roundTrips;
  }

  /** Returns a meter, or the reason why this database cannot count costs. */
  static async open(
    url: string,
    roundTrips: (() => number) | null = null,
  ): Promise<{ readonly meter: DatabaseCostMeter } | { readonly reason: string }> {
    const countingUrl = new URL(url);
    const database = countingUrl.pathname.slice(1);
    countingUrl.pathname = "/postgres";
    const sessions: PostgresSession[] = [];
    try {
      const counting = await PostgresSession.open(countingUrl.href);
      sessions.push(counting);
      const { rows } = await counting.query<{ server_version: string }>("show server_version");
      const version = rows[0]?.server_version ?? "";
      if (Number.parseInt(version, 10) < VERSION_MIN) {
        await counting[Symbol.asyncDispose]();
        return {
          reason: `exact costs were not measured: found PostgreSQL ${version}, expected ${VERSION_MIN} or newer`,
        };
      }
      const sizing = await PostgresSession.open(url);
      sessions.push(sizing);
      await counting.query("create extension if not exists pg_stat_statements");
      await counting.query("create extension if not exists pg_walinspect");
      await sizing.query("create schema if not exists idemproof_costs");
      await sizing.query("create extension if not exists pgstattuple schema idemproof_costs");
      const meter = new DatabaseCostMeter(counting, sizing, database, roundTrips);
      await meter.#counters();
      return { meter };
    } catch (error) {
      await Promise.all(sessions.map((session) => session[Symbol.asyncDispose]()));
      return {
        reason: `exact costs were not measured: the database does not count statements (${messageOf(error)}); --database embedded starts one that does`,
      };
    }
  }

  /** Runs `request` `times` times, and returns what one of them costs. `before` and `after` are not counted. */
  async measure(times: number, request: () => Promise<void>, before = nothing, after = nothing): Promise<Costs> {
    const counts: { calls: Calls; roundTrips: number | null; commits: number; walBytes: number }[] = [];
    this.#idle ??= await this.#countIdle();
    const sizesBefore = await this.#sizes();
    let totalMs = 0;
    for (let count = 0; count < times; count += 1) {
      await before();
      const start = await this.#counters();
      await request();
      const end = await this.#counters();
      totalMs += end.atMs - start.atMs;
      counts.push({
        calls: callsBetween(start.calls, end.calls),
        roundTrips: end.roundTrips === null ? null : end.roundTrips - (start.roundTrips ?? 0),
        commits: await this.#commitsBetween(start, end),
        walBytes: end.walBytes - start.walBytes,
      });
      await after();
    }
    const sizes = await this.#sizes();
    const share = totalMs / times / this.#idle.ms;
    const idle = Object.fromEntries(Object.entries(this.#idle.calls).map(([name, calls]) => [name, calls * share]));
    const requests = counts.map(({ calls }) => calls);
    return {
      statements: callsOfOne(requests, idle),
      ...(this.#roundTrips === null
        ? {}
        : { "round-trips": Math.min(...counts.map(({ roundTrips }) => roundTrips ?? 0)) }),
      commits: Math.min(...counts.map(({ commits }) => commits)),
      "wal-bytes": median(counts.map(({ walBytes }) => walBytes)),
      "row-bytes": perRequest(sizes.rowBytes - sizesBefore.rowBytes, times),
      "index-bytes": perRequest(sizes.indexBytes - sizesBefore.indexBytes, times),
      // The difference can be negative, because PostgreSQL may have removed more dead rows than these requests made.
      "dead-rows": Math.max(0, perRequest(sizes.deadRows - sizesBefore.deadRows, times)),
    };
  }

  async #countIdle(): Promise<{ readonly calls: Calls; readonly ms: number }> {
    const start = await this.#counters();
    await sleep(IDLE_MS);
    const end = await this.#counters();
    return { calls: callsBetween(start.calls, end.calls), ms: end.atMs - start.atMs };
  }

  async #counters(): Promise<Counters> {
    const { rows } = await this.#counting.query<{ calls: Calls; lsn: string; wal_bytes: number }>(COUNTERS, [
      this.#database,
    ]);
    const { calls = {}, lsn = "0/0", wal_bytes: walBytes = 0 } = rows[0] ?? {};
    return { calls, roundTrips: this.#roundTrips?.() ?? null, lsn, walBytes, atMs: performance.now() };
  }

  async #commitsBetween(start: Counters, end: Counters): Promise<number> {
    if (start.lsn === end.lsn) return 0;
    // Emit a message to force a WAL flush. Only the flushed part of the log can be read, and a rollback flushes
    // nothing.
    await this.#counting.query("select pg_logical_emit_message(true, 'idemproof', '')");
    const { rows } = await this.#counting.query<{ commits: number }>(COMMITS, [start.lsn, end.lsn]);
    return rows[0]?.commits ?? 0;
  }

  async #sizes(): Promise<Sizes> {
    const { rows } = await this.#sizing.query<Record<string, number>>(SIZES);
    const { row_bytes: rowBytes = 0, index_bytes: indexBytes = 0, dead_rows: deadRows = 0 } = rows[0] ?? {};
    return { rowBytes, indexBytes, deadRows };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#counting, this.#sizing].map((session) => session[Symbol.asyncDispose]()));
  }
}

/** Whether `fsync` is on. Without it, commits are almost free and a benchmark would underestimate the cost. */
export async function isDurable(url: string): Promise<boolean> {
  await using session = await PostgresSession.open(url);
  const { rows } = await session.query<{ fsync: string }>("show fsync");
  return rows[0]?.fsync === "on";
}

/**
 * The average per request, rounded to two decimals. It is negative if the service's cleanup removed more than the
 * requests added.
 */
function perRequest(total: number, requests: number): number {
  return Math.round((total / requests) * 100) / 100;
}
