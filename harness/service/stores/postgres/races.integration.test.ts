/**
 * Tests one race, written in many ways. The minimum set of interleavings must find it, or name the statements that it
 * cannot split. Each corrected version must have one effect.
 */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { afterAll, beforeAll, expect, test } from "vitest";
import { floorOf } from "../../../dev/testing/scheduling.ts";
import type { Request } from "../../../operations/run/interleavings/scheduled-request.ts";
import { Reaper } from "../../process/reaper.ts";
import type { LockMonitor } from "../../store.ts";
import { StoreProxy } from "../../store-proxy/store-proxy.ts";
import { PostgresDialect } from "./dialect.ts";
import { openLockMonitor } from "./lock-monitor.ts";
import { startPostgres } from "./postgres.ts";

const SCHEMA = `
  create table ledger (key text); create table locks (key text primary key);
  create schema app; create table app.keys (key text primary key); alter database postgres set search_path = public, app;
  create view done as select key from app.keys;
  create table inbox (key text);
  create function keep() returns trigger language plpgsql as
    'begin insert into app.keys values (new.key) on conflict do nothing; return new; end';
  create trigger keep after insert on inbox for each row execute function keep();
  create function touch() returns trigger language plpgsql as 'begin new.key := trim(new.key); return new; end';
  create trigger touch before insert on ledger for each row execute function touch();
  create function is_done(k text) returns boolean language sql stable as 'select exists (select from app.keys where key = k)';
  create procedure place(k text) language plpgsql as $$ begin
    if not is_done(k) then insert into ledger values (k); insert into app.keys values (k) on conflict do nothing; end if;
  end $$`;

type Handler = (pool: pg.Pool, key: string) => Promise<unknown>;

const reaper = new Reaper();
const replicas: { readonly proxy: StoreProxy; readonly pool: pg.Pool }[] = [];
let folder = "";
let beside: pg.Pool;
let monitor: LockMonitor;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-races-"));
  const { url } = await startPostgres(reaper, folder);
  beside = new pg.Pool({ connectionString: url, max: 1 });
  await beside.query(SCHEMA.replace("database postgres", `database "${new URL(url).pathname.slice(1)}"`));
  await beside.query("set search_path = public, app");
  monitor = await openLockMonitor(url, new AbortController().signal);
  for (const proxy of [new StoreProxy(), new StoreProxy()]) {
    const proxied = new URL(url);
    const upstream = { host: proxied.hostname, port: Number(proxied.port) };
    proxied.port = String(await proxy.addListener({ name: "postgres", dialect: PostgresDialect, upstream }));
    replicas.push({ proxy, pool: new pg.Pool({ connectionString: proxied.href, idleTimeoutMillis: 0 }) });
  }
});
afterAll(async () => {
  await Promise.all([beside.end(), monitor[Symbol.asyncDispose](), ...replicas.map(({ pool }) => pool.end())]);
  await Promise.all(replicas.map(({ proxy }) => proxy[Symbol.asyncDispose]()));
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function floor(handler: Handler) {
  return floorOf({
    requestsFor: (key) =>
      replicas.map(({ proxy, pool }) => ({ proxy, keyNames: [key], send: () => handler(pool, key) })) as unknown as [
        Request,
        Request,
      ],
    effectsOf: async (key) => (await beside.query("select from ledger where key = $1", [key])).rowCount ?? 0,
    catalogue: await monitor.catalogue(),
    blockersOf: async (pid) => (await monitor.blockersOf?.(pid)) ?? [],
  });
}

const BOOK = "insert into ledger values ($1)";
const SAVE = "insert into keys values ($1) on conflict do nothing";
const LOOK = "select from keys where key = $1";
const UNLOCK = "delete from locks where key = $1";
const BOOK_IF_NEW = `insert into ledger select $1::text where not exists (${LOOK})`;
const WAIT = "select pg_advisory_xact_lock(hashtext($1))";

const inline = (sql: string, key: string): string => sql.replaceAll("$1", `'${key}'`);
const has = async (pool: pg.Pool, sql: string, key: string) => Boolean((await pool.query(sql, [key])).rowCount);

function batch(...statements: readonly string[]): Handler {
  return (pool, key) => pool.query(inline(statements.join("; "), key));
}

/** Several statements before one Sync, as pgx and JDBC send a batch. Resolves to what the server sent. */
function pipeline(...statements: readonly string[]): Handler {
  return async (pool, key) => {
    const client = await pool.connect();
    const seen: unknown[] = [];
    const done = new EventTarget();
    const end = (): boolean => done.dispatchEvent(new Event("end"));
    client.query({
      submit(connection: pg.Connection) {
        for (const text of statements) {
          connection.parse({ name: "", text: inline(text, key), types: [] }, true);
          connection.bind({}, true);
          connection.execute({}, true);
        }
        connection.sync();
      },
      handleDataRow: ({ fields }: { fields: unknown }) => seen.push(fields),
      handleCommandComplete: ({ text }: { text: string }) => seen.push(text),
      handleError: ({ message }: Error) => seen.push(message) && end(),
      handleReadyForQuery: end,
    } as pg.Submittable);
    await once(done, "end");
    client.release();
    return seen;
  };
}

function checkThenAct(look: string, save = SAVE): Handler {
  return async (pool, key) => {
    if (await has(pool, look, key)) return;
    await pool.query(BOOK, [key]);
    await pool.query(save, [key]);
  };
}

function locked(finish: Handler, look = LOOK): Handler {
  return async (pool, key) => {
    if (!(await has(pool, "insert into locks values ($1) on conflict do nothing", key))) return;
    if (await has(pool, look, key)) return void (await pool.query(UNLOCK, [key]));
    await pool.query(BOOK, [key]);
    await finish(pool, key);
  };
}

const inTurn: Handler = (pool, key) => pool.query(SAVE, [key]).then(() => pool.query(UNLOCK, [key]));

test.each<[string, Handler]>([
  ["a batch", batch(BOOK_IF_NEW, SAVE)],
  ["a batch with its own transaction", batch("begin", BOOK_IF_NEW, SAVE, "commit")],
  [
    "a snapshot that is older than the lock",
    batch(
      "begin isolation level repeatable read",
      WAIT,
      "insert into ledger select $1::text where not exists (select from ledger where key = $1)",
      "commit",
    ),
  ],
  ["a pipeline", pipeline(BOOK_IF_NEW, SAVE)],
  ["a CTE", batch(`with booked as (${BOOK_IF_NEW}) ${SAVE}`)],
  ["a function", checkThenAct("select now() as at, 1 where is_done($1)")],
  ["a view", checkThenAct("select from done where key = $1")],
  ["a trigger", checkThenAct(LOOK, "insert into inbox values ($1)")],
  ["a table with and without its schema", checkThenAct("select from (values (1)) one, app.keys where key = $1")],
  [
    "a call as PostgREST writes it",
    checkThenAct("select pg_catalog.count(t) from (select is_done($1) as d) t having bool_or(d)"),
  ],
  ["a procedure with parameters", (pool, key) => pool.query("call place($1)", [key])],
  ["parallel queries", locked((pool, key) => Promise.all([pool.query(SAVE, [key]), pool.query(UNLOCK, [key])]))],
])("the floor finds the race in %s", async (_, handler) => {
  expect((await floor(handler)).effects).toBe(2);
});

test.each<[string, Handler]>([
  ["a batch", batch(WAIT, BOOK_IF_NEW, SAVE)],
  ["a batch with its own transaction", batch("begin", WAIT, BOOK_IF_NEW, SAVE, "commit")],
  ["a pipeline", pipeline(WAIT, BOOK_IF_NEW, SAVE)],
  ["a CTE", batch(`with claimed as (${SAVE} returning key) insert into ledger select key from claimed`)],
  ["a view", locked(inTurn, "select from done where key = $1")],
  ["parallel queries", locked((pool, key) => Promise.all([pool.query(LOOK, [key]), inTurn(pool, key)]))],
])("the correct twin with %s has one effect, and full coverage", async (_, handler) => {
  expect(await floor(handler)).toEqual({ effects: 1, gaps: [] });
});

test.each([
  ["call place($1)", "a procedure"],
  ["do $$ begin call place($1); end $$", "a procedure"],
  [`${BOOK_IF_NEW}; commit; ${SAVE}`, "a batch"],
])("what cannot be split is named: %s", async (sql, whole) => {
  expect((await floor(batch(sql))).gaps).toEqual([`no switch inside ${whole}`]);
});

const TWICE = "insert into keys values ($1), ($1)";

test.each<[string, Handler]>([
  ["a batch", batch(BOOK, "set local lock_timeout = 70", "show lock_timeout -- a comment\n", "select 'ä;'", SAVE)],
  ["a write that changes nothing", batch("update ledger set key = $1 where false")],
  [
    "such a write with parameters",
    (pool, key) => pool.query("with d as (delete from locks where key = $1) select 1", [key]),
  ],
  ["a batch that fails in the middle", batch(BOOK, TWICE, BOOK)],
  ["a batch with a syntax error", batch(BOOK, "selec 1")],
  [
    "a batch that rolls back",
    batch("begin", BOOK, "savepoint s", BOOK, "rollback to s", "commit", "begin", BOOK, "rollback"),
  ],
  ["a pipeline", pipeline(BOOK, "select 1", SAVE, "select 2")],
  ["a pipeline that fails in the middle", pipeline(BOOK, TWICE, BOOK)],
  ["a pipeline with its own transaction", pipeline("begin", BOOK, SAVE, "commit")],
])("the proxy does not change %s", async (name, handler) => {
  const resultOf = async (pool: pg.Pool, key: string) => {
    const result = await handler(pool, key).catch(String);
    const shown = JSON.stringify(result, (member, value) => (member.startsWith("_") ? undefined : value));
    return [shown, (await beside.query("select from ledger where key = $1", [key])).rowCount];
  };
  let split: unknown;
  const [first, second] = replicas as [(typeof replicas)[0], (typeof replicas)[0]];
  const send = async (): Promise<void> => {
    split = await resultOf(first.pool, `split ${name}`);
  };
  await floorOf({
    requestsFor: () => [
      { proxy: first.proxy, keyNames: [], send },
      { proxy: second.proxy, keyNames: [], send: async () => undefined },
    ],
    effectsOf: async () => 0,
  });
  expect(split).toEqual(await resultOf(beside, `direct ${name}`));
});
