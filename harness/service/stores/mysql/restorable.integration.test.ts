// @module-tag mysql
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { countTrips } from "../../../dev/benchmarks/trip-counter.ts";
import { DAY, testRestoring } from "../../../dev/testing/restorable-contract.ts";
import type { RestorableStore } from "../../../model/run/store-state.ts";
import { Reaper } from "../../process/reaper.ts";
import { StoreProxy } from "../../store-proxy/store-proxy.ts";
import { furtherDatabases } from "../further-databases.ts";
import { openDatabaseList } from "./database-list.ts";
import { MysqlDialect } from "./dialect.ts";
import { startMysql } from "./mysql.ts";
import { openRestorable } from "./restorable.ts";
import { MysqlSession } from "./session.ts";

const SCHEMA = String.raw`
  create table orders (id int auto_increment primary key, amount float, twice double as (amount * 2) stored, bytes blob,
    flags bit(9), note text charset utf8mb4, data json, size enum('2', '1'), place point, at timestamp(6) null);
  create table items (order_id int, name text, foreign key (order_id) references orders (id) on delete cascade);
  create table many (id bigint primary key, n int);
  create table audit (n serial);
  create table passes (member int, day datetime, code int unique, at datetime, unique (member, day), index (at));
  create table still as select 1 as n;
  /*M! create sequence numbers */;
  create trigger note after insert on orders for each row insert into audit values ();
  insert into orders values (1, 1.2345678, default, x'00ff', 257, 'it''s \\ ? 😀', '{"a": 1}', '1', point(1, 2), '${DAY} 10:00:00.123456');
  insert into orders () values ();
  insert into items values (2, 'b'), (1, 'a'), (1, 'a');
  insert into many values ${Array.from({ length: 400 }, (_, n) => `(${2n ** 60n + BigInt(n)}, ${n})`)}`;
const CHANGE = `update orders set amount = 3 /*M! + nextval(numbers) */ where id = 1; delete from orders where id = 2;
  insert into orders () values (); update many set n = -1 where n = 1; delete from many where n = 9;
  create table if not exists later (id serial); insert into later values ()`;

const { signal } = new AbortController();
const reaper = new Reaper();
let url: string;
let service: MysqlSession;
let store: RestorableStore;
const run = (all: string) => Promise.all(all.split(";").map(async (sql) => (await service.query(sql)).rows));
beforeAll(async () => {
  ({ url } = await startMysql(reaper, await reaper.makeDirectory("idemproof-test-"), { secrets: [], signal }));
  service = await MysqlSession.open(url, { isExact: true });
  for (const sql of SCHEMA.split(";")) await run(sql);
  store = await openRestorable(url, signal);
});
afterAll(async () => {
  for (const one of [store, service, reaper]) await one[Symbol.asyncDispose]();
});

testRestoring(
  () => ({
    store,
    change: () => run(CHANGE),
    changed: ["orders", "items", "many", "audit", "later"],
    dump: () => run("select * from orders; select * from items; select * from many; select * from audit"),
    nextId: async () => Number((await service.query("insert into orders () values ()")).rows[0]?.["insertId"]),
    lock: () => run("begin; update items set name = 'c'").then(() => () => run("rollback")),
  }),
  { isSql: true },
);

test("a reading takes three round trips however many tables have changed, and a restore takes one more", async () => {
  const forEach = (sql: string) => run(["a", "b", "c"].map((name) => sql.replace("?", `trips.${name}`)).join(";"));
  await run("create database trips");
  onTestFinished(async () => void (await run("drop database trips")));
  await forEach("create table ? (id serial, note text)");
  const insert = () => forEach("insert into ? (note) values (concat('it''s', char(59), ' -- '))");
  await insert();
  await using own = await openRestorable(Object.assign(new URL(url), { pathname: "trips" }).href, signal);
  const first = await own.read();
  await insert();
  const ofReading = await countTrips(() => own.read());
  await forEach("delete from ? where id = 1");
  const ofRestore = await countTrips(() => own.write(first));
  expect([ofReading.writes, ofRestore.writes]).toEqual([3, 4]);
  expect(await own.read()).toEqual(first);
});

test("a further database of the server is restored", async () => {
  await run("create database billing; create table billing.fees (n int); insert into billing.fees values (1)");
  await using further = furtherDatabases(await openDatabaseList(url, signal), new Map());
  const first = await further.read();
  await run("insert into billing.fees values (2)");
  await further.write(first);
  expect([...first.tables.keys()]).toEqual(["fees"]);
  expect((await run("select n from billing.fees")).flat()).toHaveLength(1);
});

test("the store proxy knows the database of a login", async () => {
  await using proxy = new StoreProxy();
  const upstream = { host: "127.0.0.1", port: Number(new URL(url).port) };
  const port = await proxy.addListener({ name: "mysql", upstream, dialect: MysqlDialect });
  await using _ = await MysqlSession.open(Object.assign(new URL(url), { port, pathname: "mysql" }).href);
  expect(proxy.logins.get("mysql")).toEqual(new Set(["mysql"]));
});

test("only the counter of a wide primary key may be moved", async () => {
  await run("create table kinds (id tinyint auto_increment primary key)");
  const { idTables } = await store.read();
  expect(["orders", "kinds", "many"].filter((name) => idTables?.has(name))).toEqual(["orders"]);
});
