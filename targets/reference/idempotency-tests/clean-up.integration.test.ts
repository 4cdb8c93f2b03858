import pg from "pg";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { cleanUp } from "../idempotency/clean-up.ts";
import { Database } from "../testing/database.ts";

let database: Database;
beforeAll(async () => {
  database = await Database.start();
  // A trigger records how many rows each statement removed.
  await database.pool.query(`
    create table removals (id serial, removed bigint);
    create function count_removals() returns trigger language plpgsql as $$
    begin
      insert into removals (removed) select count(*) from gone;
      return null;
    end
    $$;
    create trigger count_removals after delete on idempotency_keys
      referencing old table as gone for each statement execute function count_removals();`);
});
afterAll(async () => {
  await database[Symbol.asyncDispose]();
});
beforeEach(async () => {
  await database.pool.query("truncate idempotency_keys, removals");
});

interface Kept {
  readonly count?: number;
  readonly state: "in_progress" | "completed" | "failed_retryable";
  readonly leaseLeftMs: number;
  readonly retentionLeftMs: number;
}

async function keep(name: string, { count = 1, state, leaseLeftMs, retentionLeftMs }: Kept): Promise<void> {
  await database.pool.query(
    `insert into idempotency_keys (scope, key, request_hash, state, lease_expires_at, created_at, expires_at)
     select 'test', $1 || number, 'hash', $2, clock_timestamp() + $3 * interval '1 ms', clock_timestamp(),
       clock_timestamp() + $4 * interval '1 ms'
     from generate_series(1, $5) number`,
    [name, state, leaseLeftMs, retentionLeftMs, count],
  );
}

async function kept(): Promise<string[]> {
  const { rows } = await database.pool.query<{ key: string }>("select key from idempotency_keys order by key");
  return rows.map(({ key }) => key);
}

async function batches(): Promise<number[]> {
  const { rows } = await database.pool.query<{ removed: string }>("select removed from removals order by id");
  return rows.map(({ removed }) => Number(removed));
}

const over = { state: "completed", leaseLeftMs: -2_000, retentionLeftMs: -1_000 } as const;

test("the cleanup does not read records that are still needed", async () => {
  await keep("live", { state: "completed", leaseLeftMs: -2_000, retentionLeftMs: 3_600_000, count: 20_000 });
  await database.pool.query("vacuum analyze idempotency_keys");
  const pool = new pg.Pool({ connectionString: database.url, max: 1 });
  const blocksRead = async (): Promise<number> => {
    await pool.query("select pg_stat_force_next_flush()");
    const { rows } = await pool.query<{ blocks: number }>(
      `select (heap_blks_read + heap_blks_hit)::int as blocks from pg_statio_user_tables
       where relname = 'idempotency_keys'`,
    );
    return rows[0]?.blocks ?? 0;
  };
  const before = await blocksRead();
  expect(await cleanUp(pool)).toBe(0);
  expect((await blocksRead()) - before).toBeLessThan(10);
  await pool.end();
});

test("expired records are removed in batches of the given size", async () => {
  await keep("old", { ...over, count: 25 });
  expect(await cleanUp(database.pool, { batchRows: 10 })).toBe(25);
  expect(await batches()).toEqual([10, 10, 5]);
  expect(await kept()).toEqual([]);
});

test("after a last batch that is full, one more finds nothing", async () => {
  await keep("old", { ...over, count: 20 });
  expect(await cleanUp(database.pool, { batchRows: 10 })).toBe(20);
  expect(await batches()).toEqual([10, 10, 0]);
});

test("without a limit, one statement removes everything", async () => {
  await keep("old", { ...over, count: 2_500 });
  expect(await cleanUp(database.pool, { batchRows: Infinity })).toBe(2_500);
  expect(await batches()).toEqual([2_500]);
});

test("an aborted cleanup removes no further batch", async () => {
  await keep("old", { ...over, count: 20 });
  expect(await cleanUp(database.pool, { batchRows: 10, signal: AbortSignal.abort() })).toBe(0);
  expect(await batches()).toEqual([]);
});

test("the oldest records are removed first", async () => {
  await keep("old", over);
  await keep("older", { ...over, retentionLeftMs: -5_000 });
  const { rows } = await database.pool.query("select key from idempotency_keys order by expires_at limit 1");
  const controller = new AbortController();
  const one = cleanUp(database.pool, { batchRows: 1, signal: controller.signal });
  controller.abort();
  await one;
  expect(rows).toEqual([{ key: "older1" }]);
  expect(await kept()).toEqual(["old1"]);
});

test("records within their retention and live claims stay", async () => {
  await keep("answered", { state: "completed", leaseLeftMs: -1_000, retentionLeftMs: 60_000 });
  await keep("failed", { state: "failed_retryable", leaseLeftMs: -1_000, retentionLeftMs: 60_000 });
  await keep("holder-died", { state: "in_progress", leaseLeftMs: -1_000, retentionLeftMs: 60_000 });
  await keep("live", { state: "in_progress", leaseLeftMs: 60_000, retentionLeftMs: -60_000 });
  await keep("dead", { state: "in_progress", leaseLeftMs: -1_000, retentionLeftMs: -1_000 });
  await keep("done", { ...over, leaseLeftMs: 60_000 });
  await keep("freed", { ...over, state: "failed_retryable", leaseLeftMs: 60_000 });
  expect(await cleanUp(database.pool)).toBe(3);
  expect(await kept()).toEqual(["answered1", "failed1", "holder-died1", "live1"]);
});

test.each(["intent-recorded", "outcome-recorded"])(
  "a key with an unknown outcome stays until the outcome is found: %s",
  async (point) => {
    const { pool } = database;
    await keep("open", { state: "in_progress", leaseLeftMs: -60_000, retentionLeftMs: -60_000 });
    await pool.query("update idempotency_keys set recovery_point = $1", [point]);
    expect(await cleanUp(pool)).toBe(0);
    expect(await kept()).toEqual(["open1"]);
    await pool.query("update idempotency_keys set state = 'completed', recovery_point = 'completed'");
    expect(await cleanUp(pool)).toBe(1);
  },
);

test("locked rows stay until the next cleanup, which does not wait for them", async () => {
  await keep("old", { ...over, count: 3 });
  const holder = await database.pool.connect();
  await holder.query("begin");
  await holder.query("select from idempotency_keys where key = 'old2' for update");
  expect(await cleanUp(database.pool)).toBe(2);
  expect(await kept()).toEqual(["old2"]);
  await holder.query("rollback");
  holder.release();
  expect(await cleanUp(database.pool)).toBe(1);
});

test("two cleanups at the same time share the work", async () => {
  await keep("old", { ...over, count: 200 });
  const removed = await Promise.all([
    cleanUp(database.pool, { batchRows: 10 }),
    cleanUp(database.pool, { batchRows: 10 }),
  ]);
  expect(removed[0] + removed[1] + (await cleanUp(database.pool))).toBe(200);
  expect(Math.max(...(await batches()))).toBe(10);
});
