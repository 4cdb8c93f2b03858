import { afterAll, beforeAll, expect, test } from "vitest";
import { testLargeTables } from "../../../dev/testing/large-table-contract.ts";
import { opened } from "../../../dev/testing/restorable-contract.ts";
import { Reaper } from "../../process/reaper.ts";
import { startPostgres } from "./postgres.ts";
import { openRestorable } from "./restorable.ts";
import { PostgresSession } from "./session.ts";

const SCHEMA = `
  create table owners (id int primary key); insert into owners values (1), (2);
  create table big (id int primary key, n int, owner int references owners on delete cascade);
  insert into big select id, 0, 1 + (id % 500 = 0)::int from generate_series(1, 2100) id;
  create unlogged table bare as select n % 3 as n from generate_series(1, 400) n;
  create table parts (id int primary key, n int) partition by hash (id);
  create table part0 partition of parts for values with (modulus 2, remainder 0);
  create table part1 partition of parts for values with (modulus 2, remainder 1);
  insert into parts select generate_series(1, 400), 0`;

const { signal } = new AbortController();
const reaper = new Reaper();
let url: string;
let service: PostgresSession;
const open = async () => opened(await openRestorable(url, signal));
beforeAll(async () => {
  ({ url } = await startPostgres(reaper, await reaper.makeDirectory("idemproof-test-"), { secrets: [], signal }));
  service = await PostgresSession.open(url);
  await service.query(SCHEMA);
});
afterAll(async () => {
  for (const one of [service, reaper]) await one[Symbol.asyncDispose]();
});

testLargeTables(
  () => ({
    open,
    run: (sql) => service.query(sql),
    triggers: async () => Number((await service.query("select from pg_trigger where not tgisinternal")).rowCount),
  }),
  [
    "insert into big values (0, 1), (7, 1) on conflict (id) do update set n = 5; update big set id = -9 where id = 9",
    "delete from owners where id = 2",
    "begin; update big set n = 1 where id < 4; savepoint a; delete from big; rollback to a; savepoint b; update big set n = 2 where id = 3; commit",
    "delete from bare where ctid in (select ctid from bare where n = 1 limit 2); insert into bare values (2), (null)",
    "update parts set id = -id where id < 9; delete from part1 where id > 390",
    "set session_replication_role = replica; delete from big where id = 5; reset session_replication_role",
    "alter table big disable trigger all; delete from big where id = 6; alter table big enable trigger all",
    "delete from big where id = 2; cluster big using big_pkey; delete from big where id = 8",
    "truncate part0",
    "delete from big where id > 100",
    "update big set n = n + 1;".repeat(10),
  ],
);

test("a write that commits after a reading is in the next one", async () => {
  await using store = await open();
  for (const _ of [1, 2, 3]) await store.read();
  await using slow = await PostgresSession.open(url);
  await slow.query("begin; update big set n = 41 where id = 11");
  await service.query("update big set n = 42 where id = 12");
  const early = await store.read();
  await store.write(early);
  await slow.query("commit");
  const values = [early, await store.read()].map(({ tables }) => tables.get("big")?.rows.get("11")?.["n"]);
  expect(values).toEqual(["0", "41"]);
});

test("a table with files in its cells is restored by its rows", async () => {
  await service.query("create table scans (n int, bytes bytea)");
  await using store = await open();
  const states = [await store.read()];
  for (const n of [1, 2]) {
    await service.query(`insert into scans values (${n}, repeat('x', 600000)::bytea)`);
    states.push(await store.read());
  }
  const firstVersion = async () => (await service.query("select xmin::text from scans where n = 1")).rows;
  const untouched = await firstVersion();
  for (const at of [1, 2, 0]) {
    await store.write(states[at] ?? expect.unreachable());
    expect([(await store.read()).tables.get("scans")?.rows.size, await firstVersion()]).toEqual([
      at,
      at ? untouched : [],
    ]);
  }
});

test("more than a million rows are refused with the limit and the fix", async () => {
  await service.query("create unlogged table huge as select generate_series(1, 1000000) as n");
  await using store = await open();
  await expect(store.read()).rejects.toThrow(/\(1,000,000 in huge\), and journeys allow 1,000,000: seed fewer rows/);
});
