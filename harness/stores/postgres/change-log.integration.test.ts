import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { changesIn, expectBounds } from "../../dev/testing/change-logs.ts";
import { Reaper } from "../../environment/process/reaper.ts";
import type { ChangeLog } from "../../probes/tables/change-log.ts";
import { openChangeLog } from "./change-log.ts";
import { startPostgres } from "./postgres.ts";
import type { PostgresServer } from "./postgres-server.ts";
import { PostgresSession } from "./session.ts";

const { signal } = new AbortController();
const reaper = new Reaper();
let folder = "";
let server: PostgresServer;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-change-log-"));
  server = await startPostgres(reaper, folder, { secrets: [], signal, showsChanges: true });
}, 60_000);
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function run(sql: string): Promise<readonly unknown[]> {
  await using session = await PostgresSession.open(server.url);
  return (await session.query(sql)).rows;
}

async function opened(isOwn: boolean): Promise<ChangeLog> {
  const log = await openChangeLog(server.url, { signal, isOwnDatabase: isOwn, isOwnServer: isOwn });
  if (typeof log === "string") throw new Error(log);
  return log;
}

test("on a user's server the log survives the end of all sessions, and leaves no slot and no setting", async () => {
  await run("create table stock (id int primary key, items int); insert into stock values (1, 10)");
  {
    await using log = await opened(false);
    await run("update stock set items = 9");
    await server.controls?.endSessions?.();
    await run("update stock set items = 8");
    expect(await changesIn(log)).toEqual([
      ["stock", null, { id: "1", items: "9" }],
      ["stock", { id: "1", items: "9" }, { id: "1", items: "8" }],
    ]);
  }
  expect(await run("select from pg_replication_slots")).toEqual([]);
  expect(await run("select relreplident from pg_class where relname = 'stock'")).toEqual([{ relreplident: "d" }]);
});

test("on the run's own server the log has each commit once, across a crash", async () => {
  await run(`create table "Odd Name" ("a ""b""" text, n int); insert into "Odd Name" values (null, 1)`);
  await using log = await opened(true);
  await run(`update "Odd Name" set "a ""b""" = 'it''s n[integer]:5'`);
  const text = "it's n[integer]:5";
  expect(await changesIn(log)).toEqual([["Odd Name", { 'a "b"': null, n: "1" }, { 'a "b"': text, n: "1" }]]);
  await run(`delete from "Odd Name"`);
  await (await server.controls?.crash?.())?.();
  await expect.poll(() => log.position()).toBeGreaterThan(0n);
  expect(await changesIn(log)).toEqual([["Odd Name", { 'a "b"': text, n: "1" }, null]]);
});

test("a partition has the name of its table, and an unlogged table is named as omitted", async () => {
  await run(`create unlogged table scratch (id int); create table parts (id int) partition by range (id)`);
  await using log = await opened(true);
  await run("create table parts_1 partition of parts for values from (0) to (9); insert into parts values (1)");
  expect(await changesIn(log)).toEqual([["parts", null, { id: "1" }]]);
  expect(log.omitted).toEqual(["unlogged tables have no change stream: scratch"]);
});

test("money is a decimal, and an array is JSON", async () => {
  await run(`create domain price as money;
    create table wallets (cash price, debts money[], wei numeric[], tags text[])`);
  await using log = await opened(true);
  await run(String.raw`insert into wallets values (-1234567.5, array[0.05, 1000]::money[],
    '[0:1][1:1]={{123456789012345678901},{NaN}}', array['a,"b\', null, 'NULL', '7'])`);
  const [debts, wei, tags] = ["[0.05,1000.00]", '[[123456789012345678901],["NaN"]]', ['a,"b\\', null, "NULL", "7"]];
  expect(await changesIn(log)).toEqual([
    ["wallets", null, { cash: "-1234567.50", debts, wei, tags: JSON.stringify(tags) }],
  ]);
});

test("a logical message is an insert, and only one outside the transaction survives a rollback", async () => {
  await using log = await opened(true);
  await run("select pg_logical_emit_message(true, 'outbox', 'one')");
  await run(`begin; select pg_logical_emit_message(true, 'outbox', 'two');
    select pg_logical_emit_message(false, 'audit', 'three'); rollback`);
  expect(await changesIn(log)).toEqual([
    ["message:outbox", null, { prefix: "outbox", content: "one" }],
    ["message:audit", null, { prefix: "audit", content: "three" }],
  ]);
});

test("the times of a commit are by our clock, although the server's clock is an hour behind", async () => {
  await run("create table ticks (n int)");
  const now = Date.now;
  using _ = vi.spyOn(Date, "now").mockImplementation(() => now() + 3_600_000);
  await using log = await opened(true);
  await expectBounds(log, () => run("insert into ticks values (1)"));
});

test("a user without the right to replicate is told why there is no log", async () => {
  await run("create role reader login");
  const url = server.url.replace("postgres@", "reader@");
  expect(await openChangeLog(url, { signal, isOwnDatabase: false, isOwnServer: false })).toMatch(/replication/i);
});
