import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DAY, testRestoring } from "../../../dev/testing/restorable-contract.ts";
import { sqliteSession } from "../../../dev/testing/sqlite-session.ts";
import { tableOf, withRows } from "../../../model/run/table-state.ts";
import { RestorableFile } from "./restorable.ts";

const SCHEMA = `
  create table orders (id integer primary key autoincrement, amount real, twice as (amount * 2), anything, at text);
  create table items (order_id references orders on delete cascade, name);
  create table pairs (a, b, primary key (a, b)) without rowid;
  create table audit (n integer primary key);
  create table passes (member, day, code, at, unique (member, day));
  create unique index codes on passes (code) where at is null; create index times on passes (at);
  create table still (order_id references orders on delete cascade);
  create virtual table search using fts5(words);
  create trigger if not exists "a note" after insert on orders begin insert into audit values (null); end;
  insert into orders (amount, anything, at) values (0.1 + 0.2, x'00ff', '${DAY} 10:00:00'), (1, '7', null),
    (2, 9007199254740993, 'it''s, é;');
  insert into items values (2, 'b'), (1, 'a'), (1, 'a'); insert into pairs values (1, '1'); insert into still values (1);
  insert into search values ('red shoe')`;
const CHANGE = `update orders set amount = 3 where id = 1; delete from orders where id = 2; insert into orders default values;
  delete from pairs; insert into search values ('red hat'); create table if not exists later (n); insert into later values (1)`;
const DUMP = [
  "id, twice, quote(anything), at from orders",
  "rowid, * from items",
  ...["pairs", "audit", "still", "search('red')"].map((table) => `* from ${table}`),
];

describe.each(["wal", "delete"])("with the journal mode %s", (mode) => {
  let folder: string;
  let service: ReturnType<typeof sqliteSession>;
  let store: RestorableFile;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "idemproof-test-"));
    service = sqliteSession(join(folder, "shop.db"));
    await service.run(`pragma journal_mode = ${mode}; ${SCHEMA}`);
    store = new RestorableFile(join(folder, "shop.db"), new AbortController().signal);
  });
  afterAll(async () => {
    for (const one of [store, service]) await one[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  test("a row that was added to a state is inserted, and the next restore removes it", async () => {
    const state = await store.read();
    const items = withRows(state.tables.get("items") ?? tableOf([], []), [], [{ order_id: "3", name: "it's" }]);
    const count = async () => Number(await service.run("", "select count(*) from items where order_id = 3"));
    await store.write({ ...state, tables: new Map(state.tables).set("items", items) });
    expect(await count()).toBe(1);
    await store.write(state);
    expect(await count()).toBe(0);
  });

  testRestoring(
    () => ({
      store,
      change: () => service.run(CHANGE),
      changed: ["orders", "items", "pairs", "audit", "later"],
      dump: () => service.run("", ...DUMP.map((rest) => `select ${rest}`)),
      nextId: async () => Number(await service.run("insert into orders default values", "select max(id) from orders")),
      lock: () => service.run("begin; update orders set amount = 9").then(() => () => service.run("rollback")),
    }),
    { isSql: true },
  );
});
