import { afterAll, beforeAll, expect, test } from "vitest";
import { countTrips } from "../../../dev/benchmarks/trip-counter.ts";
import { opened } from "../../../dev/testing/restorable-contract.ts";
import { Reaper } from "../../process/reaper.ts";
import { furtherDatabases, type OpenedDatabase } from "../further-databases.ts";
import { startPostgres } from "./postgres.ts";
import { openRestorable } from "./restorable.ts";
import { withDatabase } from "./server-session.ts";
import { PostgresSession } from "./session.ts";

/** Some names are also variables and keywords of the function. */
const SCHEMA = String.raw`
  create table mark (id serial primary key, cells text collate "C", "loop" text collate "POSIX", bytes bytea);
  create table "loop" ("it's $1 $$ \" json, "by" int, "if" int); create table unused (n int);
  create table parts (n int) partition by list (n); create table part partition of parts default;
  create table medium as select generate_series(1, 290) as n; create table large as select generate_series(1, 2100) as n;
  create materialized view total as select count(*) from mark`;
const REQUEST = String.raw`insert into mark values (default, 'é "\', null, '\x00'); insert into loop values ('{"a":  1}');
  insert into parts values (1)`;

const { signal } = new AbortController();
const reaper = new Reaper();
let url: string;
let service: PostgresSession;
beforeAll(async () => {
  ({ url } = await startPostgres(reaper, await reaper.makeDirectory("idemproof-test-"), { secrets: [], signal }));
  service = await PostgresSession.open(url);
  await service.query(SCHEMA);
});
afterAll(async () => {
  for (const one of [service, reaper]) await one[Symbol.asyncDispose]();
});

/** The first readings install the triggers and the function. */
async function warmStore(as = url): Promise<OpenedDatabase> {
  const store = opened(await openRestorable(as, signal));
  for (const _ of [1, 2, 3]) await store.read();
  return store;
}

async function furtherOf(store: OpenedDatabase) {
  if (!store.databaseList) throw new Error("the store lists no databases");
  return furtherDatabases(await store.databaseList(), new Map());
}

async function expectAsInFull(store: OpenedDatabase): Promise<void> {
  await using fresh = opened(await openRestorable(url, signal));
  const [actual, expected] = [await store.read(), await fresh.read()].map((state) => ({
    ...state,
    tables: [...state.tables].map(([name, { rows }]) => [name, Object.fromEntries(rows)]),
  }));
  expect(actual).toEqual(expected);
}

test("a reading takes one round trip, and a restore takes one to read and one to write and read", async () => {
  await service.query(REQUEST);
  await using store = await warmStore();
  const first = await store.read();
  await service.query(REQUEST);
  expect((await countTrips(() => store.read())).queries).toBe(1);
  await expectAsInFull(store);
  await service.query(REQUEST);
  expect((await countTrips(async () => expect(await store.writeAndRead?.(first)).toEqual(first))).queries).toBe(2);
  expect((await countTrips(() => store.read())).queries).toBe(1);
  expect(await store.read()).toEqual(first);
});

test.each(["open", "closed"])(
  "an empty further database is skipped until a session writes there and is %s",
  async (end) => {
    await using store = await warmStore();
    await using further = await furtherOf(store);
    const readBoth = () => Promise.all([store.read(), further.read()]);
    const first = await further.read();
    await expect.poll(async () => (await countTrips(readBoth)).queries, { timeout: 30_000 }).toBe(1);
    expect((await countTrips(() => further.write(first))).queries).toBe(1);
    const visit = () => PostgresSession.open(withDatabase(url, "postgres"));
    await using visitor = await visit();
    await visitor.query("create table fees as select 1 as n");
    if (end === "closed") await visitor.end();
    const sessions = async () =>
      (await service.query("select from pg_stat_activity where datname = 'postgres'")).rowCount;
    await expect.poll(sessions, { timeout: 30_000 }).toBe(end === "closed" ? 1 : 2);
    const [, { tables }] = await readBoth();
    await using cleaner = await visit();
    await cleaner.query("drop table fees");
    expect(tables.get("fees")?.rows.size).toBe(1);
  },
);

test("a new database is found, with a reading of the main one and without", async () => {
  await using store = await warmStore();
  const list = await store.databaseList?.();
  await store.read();
  await service.query("create database early");
  expect(await list?.names()).toEqual(["early", "postgres"]);
  await service.query("drop database early");
  expect((await Promise.all([store.read(), list?.names()]))[1]).toEqual(["postgres"]);
});

test("each kind of change gives the state that a full reading gives", async () => {
  await using store = await warmStore();
  for (const change of [
    "insert into unused values (1)",
    "delete from unused",
    "select nextval('mark_id_seq')",
    "insert into medium select generate_series(1, 20)",
    "delete from medium where n < 50",
    "delete from large where n = 1",
    "alter table large disable trigger all; delete from large where n = 2",
    "refresh materialized view total",
    "create table later as select 7000 as n",
    "alter table later add id serial",
    "select lo_from_bytea(7000, 'one')",
    "select lo_put(7000, 0, 'two')",
    "select lo_unlink(7000); drop table later",
    `do $$ declare one text; begin
      for one in select oid::regprocedure from pg_proc where proname ~ '^idemproof_read'
      loop execute 'drop function ' || one; end loop; end $$; ${REQUEST}`,
  ]) {
    // After a small change, the next reading tries the function first.
    await service.query(REQUEST);
    await store.read();
    await service.query(change);
    await expectAsInFull(store);
  }
});

test("a table that was large for a while is read in one round trip again", async () => {
  await using store = await warmStore();
  const first = await store.read();
  for (const _ of [1, 2]) {
    for (const rows of [2100, 1, 1]) {
      await service.query(`insert into unused select generate_series(1, ${rows})`);
      await expectAsInFull(store);
    }
    await store.write(first);
    await service.query(REQUEST);
    await store.read();
    await service.query("insert into unused values (1)");
    expect((await countTrips(() => store.read())).queries).toBe(1);
    await expectAsInFull(store);
  }
});

test("a user who may not create temporary functions gets the same state", async () => {
  await service.query(`create user plain password 'plain' in role pg_read_all_data;
    grant set on parameter session_replication_role to plain; revoke temporary on database idemproof from public`);
  await using store = await warmStore(Object.assign(new URL(url), { username: "plain", password: "plain" }).href);
  await service.query(REQUEST);
  await expectAsInFull(store);
});
