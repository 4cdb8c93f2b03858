/** Tests interleavings on a real database, with the timers, polls, timeouts, and stored functions of real services. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { schedulerOptions } from "../../../dev/testing/scheduling.ts";
import type { Side } from "../../../model/run/interleaving.ts";
import { Reaper } from "../../../service/process/reaper.ts";
import { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";
import { PostgresDialect } from "../../../service/stores/postgres/dialect.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import { loseHolder } from "./lost-holder.ts";
import type { Request } from "./scheduled-request.ts";
import { runInterleaving } from "./scheduler.ts";

const KEY = "the-key";
const CLAIM = `insert into keys values ('${KEY}') on conflict do nothing`;
const { signal } = new AbortController();

interface Replica {
  readonly proxy: StoreProxy;
  readonly client: pg.Client;
}
type Handler = (client: pg.Client) => Promise<unknown>;

const reaper = new Reaper();
let folder = "";
let url = "";
let beside: pg.Client;
let one: Replica;
let other: Replica;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-scheduler-"));
  ({ url } = await startPostgres(reaper, folder));
  beside = await connected(url);
  await beside.query(`create table keys (key text primary key, answer text); create table beats (at int);
    create function claim() returns void language sql as $$ ${CLAIM} $$`);
});
beforeEach(async () => {
  await beside.query("delete from keys");
  [one, other] = [await replica(), await replica()];
});
afterEach(() => Promise.all([one, other].map(({ proxy }) => proxy[Symbol.asyncDispose]())));
afterAll(async () => {
  await beside.end();
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function connected(connectionString: string): Promise<pg.Client> {
  const client = new pg.Client({ connectionString }).on("error", () => undefined);
  await client.connect();
  return client;
}

async function replica(): Promise<Replica> {
  const [proxy, proxied] = [new StoreProxy(), new URL(url)];
  proxied.port = String(
    await proxy.addListener({
      name: "postgres",
      dialect: PostgresDialect,
      upstream: { host: proxied.hostname, port: Number(proxied.port) },
    }),
  );
  return { proxy, client: await connected(proxied.href) };
}

function sending(...statements: readonly string[]): Handler {
  return async (client) => {
    for (const statement of statements) await client.query(statement);
  };
}

function requestOf({ proxy, client }: Replica, handler: Handler): Request {
  return { proxy, keyNames: [KEY], send: () => handler(client).catch(() => undefined) };
}

function run(first: Handler, second = sending(), sides?: readonly Side[]) {
  const blockersOf = async (pid: number) =>
    (await beside.query("select pg_blocking_pids($1) as pids", [pid])).rows[0].pids;
  const schedule = sides === undefined ? { moves: [] } : { sides };
  return runInterleaving([requestOf(one, first), requestOf(other, second)], schedule, schedulerOptions({ blockersOf }));
}

async function learn(timer: Handler): Promise<void> {
  one.proxy.learnBackground();
  await timer(one.client);
  one.proxy.stopLearning();
}

test.each([
  ["outside of a transaction", sending(CLAIM)],
  ["in a transaction", sending("begin", CLAIM, "commit")],
])("a statement %s that is running when the store proxy opens gets its response", async (_, handler) => {
  one.proxy.close();
  const responded = handler(one.client);
  await expect.poll(() => one.proxy.held.length).toBe(1);
  void one.proxy.held[0]?.session.release();
  one.proxy.reopen();
  await responded;
  expect((await one.client.query("select key from keys")).rows).toEqual([{ key: KEY }]);
});

test("a timer's transaction passes, and the commit of a request is still a step", async () => {
  const timer = ["begin", "insert into beats values (1)", "commit"];
  await learn(sending(...timer));
  const { steps } = await run(sending(...timer, "begin", CLAIM, "commit"));
  expect(steps.map(({ result }) => result)).toEqual(["INSERT 0 1", "COMMIT"]);
});

test("what a worker does with a job that it has found is not a step of a request", async () => {
  const look = "select * from beats for update skip locked";
  await learn(sending("begin", look, "commit"));
  const { steps } = await run(sending("begin", look, "delete from beats", "commit", "select * from keys"));
  expect(steps.map(({ statement }) => statement.text)).toEqual(["select * from keys"]);
});

test("a statement with the request's key is a step, even if a timer sends the same text", async () => {
  await learn(sending("select * from keys where key = 'health'"));
  expect((await run(sending(`select * from keys where key = '${KEY}'`))).steps).toHaveLength(1);
});

test("a duplicate that polls with the time among its values lets the first request continue", async () => {
  const poll: Handler = async (client) => {
    let time = 0;
    do time += 1;
    while ((await client.query("select $1::int from keys where answer is not null", [time])).rowCount === 0);
  };
  const finished = await run(sending(CLAIM, "update keys set answer = 'done'"), poll, [0, 0, 1]);
  expect(finished.isCutShort).toBe(false);
});

test("a loop that writes rows is not a poll", async () => {
  const loop = sending(...[1, 2, 3, 4, 5].map((at) => `insert into beats values (${at})`));
  const { steps } = await run(loop, loop, [0, 1]);
  expect(steps.map(({ side }) => side).join("")).toBe(`0${"1".repeat(10)}${"0".repeat(9)}`);
});

test.each([
  ["select claim()", "*"],
  [`begin; ${CLAIM}; commit`, "keys"],
  [`${CLAIM}; select * from beats`, "keys"],
])("the other request can be affected by what this publishes: %s", async (sql, table) => {
  expect((await run(sending(sql))).steps.at(-1)?.publishes).toContain(table);
});

test("a Sync that follows the response of a write is its commit, and a step", async () => {
  // With a row limit, this client sends a Flush before the Sync.
  const flushed = { text: CLAIM, rows: 2 };
  const { steps } = await run((client) => client.query(flushed));
  expect(steps.map(({ statement }) => statement.kind)).toEqual(["write", "commit"]);
});

test("a statement that waits for a lock ends after the commit that frees it", async () => {
  const handler = sending(CLAIM, "select * from beats");
  const { steps, moves } = await run(handler, handler, [0, 1]);
  expect(steps[2]).toMatchObject({ side: 1, hasWaited: true });
  expect(moves[2]?.woken).toHaveLength(1);
});

test("a request that loads a row several times keeps its turn", async () => {
  const loads = sending(...Array.from({ length: 4 }, () => "select * from keys"), CLAIM);
  expect((await run(loads, loads)).steps.map(({ side }) => side).join("")).toBe("00000011111");
});

test("a client that stops waiting for a held statement has lost its session", async () => {
  one.proxy.close();
  void requestOf(one, sending(CLAIM)).send();
  await one.proxy.change(10_000);
  await one.client.end();
  await expect.poll(() => one.proxy.hasLostSession).toBe(true);
});

test.each([
  `delete from keys where key = '${KEY}'`,
  "insert into beats values (1)",
  "select set_config('TimeZone', 'UTC', false)",
])("a request is lost after its claim, and not after %s", async (before) => {
  const request = requestOf(one, sending(before, CLAIM, "update keys set answer = 'done'"));
  expect(await loseHolder(request, signal)).toBe("lost");
  expect((await beside.query("select * from keys")).rows).toEqual([{ key: KEY, answer: null }]);
});
