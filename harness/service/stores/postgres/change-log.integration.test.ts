import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";
import { changesIn, commitsIn, expectBounds } from "../../../dev/testing/change-logs.ts";
import { inSmallHeap, moduleAt } from "../../../dev/testing/small-heap.ts";
import { Reaper } from "../../process/reaper.ts";
import type { ChangeLog } from "../changes/change-log.ts";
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
// Drop the replication slots, because a server has only ten, and a run does not drop them on its own server.
afterEach(() => run("select pg_drop_replication_slot(slot_name) from pg_replication_slots where not active"));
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
      ["stock", { id: "1", items: "10" }, { id: "1", items: "9" }],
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
  expect(await log.changedUnseen?.()).toEqual([]);
  await run("insert into scratch values (1)");
  expect(await log.changedUnseen?.()).toEqual(["scratch"]);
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

test.each([
  ["a generated column", "for table generated", "generated", ", is_low bool generated always as (n < 5) stored)"],
  ["a column list", "for table listed (id, n)", "listed", ", note text)"],
  [
    "partitions",
    "for table divided (id, n) with (publish_via_partition_root)",
    "divided",
    ", note text) partition by hash (id); create table divided_0 partition of divided for values with (modulus 1, remainder 0)",
  ],
])("a published table with %s stays writable, and its first update has the old values", async (_, what, name, rest) => {
  await run(`create table ${name} (id int primary key, n int${rest}; insert into ${name} values (1, 10);
    create publication of_${name} ${what}`);
  await using log = await opened(true);
  await run(`update ${name} set n = 9`);
  expect(await changesIn(log)).toMatchObject([[name, { n: "10" }, { n: "9" }]]);
});

test("a row that was read at the start has the same texts as in the stream", async () => {
  await run(String.raw`create domain flag as bool; create table kinds (id int primary key, "Is ""on""" bool, flag flag,
      bits bit(3), address inet, code char(5), at timestamptz, doc jsonb, bytes bytea, rate float8, cash money,
      flags bool[], span interval, nothing text);
    insert into kinds values (1, true, false, '101', '127.0.0.1', 'a', now(), '{"a": 1.0}', '\x00ff', 0.1, 5, '{t}', '1 day')`);
  await using log = await opened(false);
  await run("update kinds set id = id");
  const [change] = (await commitsIn(log)).flatMap(({ changes }) => changes);
  expect(change?.before).toEqual(change?.after);
});

test("a column that is added during the run has its kind and its default", async () => {
  await using log = await opened(true);
  await run("create table grown (id int primary key); insert into grown values (1)");
  await changesIn(log);
  await run("alter table grown add cash money default 7, add is_on bool default true; update grown set cash = 5");
  const same = { id: "1", is_on: "true" };
  expect(await changesIn(log)).toEqual([["grown", { ...same, cash: "7.00" }, { ...same, cash: "5.00" }]]);
  expect(log.tables().find(({ name }) => name === "grown")?.columns).toMatchObject({ cash: "number" });
});

test("a table is named if an update of it has no old values", async () => {
  await run("create table keyless (n int); insert into keyless values (1)");
  await using log = await opened(false);
  await run("update keyless set n = 2");
  await changesIn(log);
  expect(log.omitted).toContainEqual(expect.stringMatching(/^some updates were not judged.*: keyless$/));
});

test("the log fires no event trigger of the service", async () => {
  await run(`create table ddl (tag text); create function note() returns event_trigger language plpgsql
    as $$ begin insert into ddl values (tg_tag); end $$; create event trigger noted on ddl_command_end execute function note()`);
  await using log = await opened(true);
  await run("select pg_logical_emit_message(false, 'audit', 'not yet on the disk')");
  await changesIn(log);
  expect(await run("select * from ddl")).toEqual([]);
  await run("drop event trigger noted");
});

test("a user without the right to replicate is told why there is no log", async () => {
  await run("create role reader login");
  const url = server.url.replace("postgres@", "reader@");
  expect(await openChangeLog(url, { signal, isOwnDatabase: false, isOwnServer: false })).toMatch(/replication/i);
});

test.each([
  ["select n, null from generate_series(0, 500000) n", "found more than 500000 changed rows"],
  ["select n, repeat('x', 1e6::int) from generate_series(1, 100) n", "MiB of changed rows. Raise the heap"],
  ["select n, null from generate_series(1, 200000) n", "changed rows. Raise the heap"],
])("one transaction beyond a limit is refused before it is read: %s", async (rows, words) => {
  await run("create table if not exists bulk (n int, content text)");
  const body = `const { PostgresSession } = await import(${moduleAt("service/stores/postgres/session")});
    const url = ${JSON.stringify(server.url)};
    const log = await tested.openChangeLog(url, { signal: new AbortController().signal, isOwnServer: false });
    const session = await PostgresSession.open(url);
    await session.query(${JSON.stringify(`insert into bulk ${rows}`)});
    const found = await log.read().next().then(() => "read", ({ message }) => message);
    await Promise.all([session.end(), log[Symbol.asyncDispose]()]);
    return found;`;
  expect(await inSmallHeap("service/stores/postgres/change-log", body)).toContain(words);
});

test("a truncate is one delete for each table, and a dropped table is named, but not a dropped partition", async () => {
  await run(`create table "a, b.c" (n int); create table remade (n int); create table days (n int) partition by list (n);
    create table day_1 partition of days for values in (1); create table day_2 partition of days for values in (2)`);
  await using log = await opened(true);
  await run(`truncate "a, b.c", days; truncate day_1; drop table day_2, remade; create table remade (n int)`);
  const changes = (await commitsIn(log)).flatMap((commit) => commit.changes);
  expect(changes.map(({ table, kind, isWhole }) => [table.name, kind, isWhole])).toEqual([
    ["a, b.c", "delete", true],
    ["days", "delete", true],
    ["days", "delete", undefined],
  ]);
  expect(await log.dropped?.()).toEqual(["remade"]);
});
