import { afterAll, beforeAll, expect, test } from "vitest";
import { DAY, opened, testRestoring } from "../../../dev/testing/restorable-contract.ts";
import type { RestorableStore } from "../../../model/run/store-state.ts";
import { Reaper } from "../../process/reaper.ts";
import { startPostgres } from "./postgres.ts";
import { openRestorable } from "./restorable.ts";
import { PostgresSession } from "./session.ts";

const SCHEMA = String.raw`
  create schema shop;
  create table orders (id int generated always as identity (cache 20) primary key, amount float8,
    twice float8 generated always as (amount * 2) stored, bytes bytea, tags text[], "a ""note" json, at timestamptz);
  create table shop.items (order_id int references orders on delete cascade, name char(4));
  create table parts (id int primary key, n int) partition by hash (id);
  create table part0 partition of parts for values with (modulus 2, remainder 0);
  create table part1 partition of parts for values with (modulus 2, remainder 1);
  create table pairs (a text, b text, primary key (a, b));
  create table audit (n serial);
  create table passes (member int, day timestamptz, code int, at timestamptz, unique (member, day));
  create unique index on passes (code) include (at) where at is null; create index on passes (at);
  create table still as select 1 as n;
  create function note() returns trigger language plpgsql as 'begin insert into audit default values; return null; end';
  create trigger note after insert or delete on orders for each row execute function note();
  alter table orders enable always trigger note;
  insert into orders (amount, bytes, tags, "a ""note", at) values
    (0.1, '\x00ff', '{"a,b",NULL,"it''s \\ é"}', '{"b": 1,  "a": 2}', '${DAY} 10:00:00.123456Z'), (2, null, '{}', 'null', null);
  insert into shop.items values (2, 'b'), (1, 'a'), (1, 'a');
  insert into parts select generate_series(1, 400), 0;
  insert into pairs values ('a,b', 'c'), ('a', 'b,c');
  create table scans as select lo_from_bytea(0, 'one') as content; select lo_from_bytea(7000, 'orphan');
  create materialized view totals as select sum(amount) from orders; create unique index on totals (sum)`;
const CHANGE = `update orders set amount = amount + 0.2 where id = 1; delete from orders where id = 2;
  insert into orders default values; update parts set n = 1 where id = 1; delete from parts where id = 9; truncate pairs;
  create table if not exists later (id serial); insert into later default values;
  select lo_put(content, 3, 'two') from scans; select lo_unlink(7000), lo_create(7001);
  refresh materialized view concurrently totals`;
const DUMP = [
  "orders t",
  "shop.items t",
  "parts t order by id",
  "pairs t",
  "audit t",
  "totals t",
  "pg_largeobject t order by loid",
  "pg_largeobject_metadata t order by oid",
].map((from) => `array(select t::text from ${from})`);

const { signal } = new AbortController();
const reaper = new Reaper();
let url: string;
let service: PostgresSession;
let store: RestorableStore;
beforeAll(async () => {
  ({ url } = await startPostgres(reaper, await reaper.makeDirectory("idemproof-test-"), { secrets: [], signal }));
  service = await PostgresSession.open(url);
  await service.query(SCHEMA);
  store = opened(await openRestorable(url, signal));
});
afterAll(async () => {
  for (const one of [store, service, reaper]) await one[Symbol.asyncDispose]();
});

testRestoring(
  () => ({
    store,
    change: () => service.query(CHANGE),
    changed: ["orders", "shop.items", "parts", "pairs", "audit", "later", "pg_largeobject"],
    dump: async () => (await service.query({ text: `select ${DUMP}`, rowMode: "array" })).rows,
    nextId: async () => (await service.query("insert into orders default values returning id")).rows[0].id,
    lock: () => service.query("begin; update orders set amount = 9").then(() => () => service.query("rollback")),
  }),
  { isSql: true },
);

test("a schema that a request creates can be taken away, and comes back with a later checkpoint", async () => {
  const create = (name: string) =>
    service.query(`create schema "Tenant"; create table "Tenant".users as select '${name}' as name`);
  const before = { ...(await store.read()), removesSchemas: true } as const;
  await create("recorded");
  const after = { ...(await store.read()), removesSchemas: true } as const;
  for (const name of ["first trial", "second trial"]) {
    await store.write(before);
    await create(name);
  }
  await store.write(after);
  expect((await service.query('select name from "Tenant".users')).rows).toEqual([{ name: "recorded" }]);
  await store.write(before);
  expect((await store.read()).tables.has("Tenant.users")).toBe(false);
});

test("a user who may not switch off triggers is told the grant", async () => {
  await service.query("create user plain password 'plain'");
  const plain = Object.assign(new URL(url), { username: "plain", password: "plain" });
  expect(await openRestorable(plain.href, signal)).toContain("grant set on parameter");
});

test("only a sequence that issues wide primary keys may be moved", async () => {
  await service.query(`create schema ids; create table ids.plain (id serial primary key, position serial);
    create table ids.always (id bigint generated always as identity primary key);
    create table ids.named (id bigint primary key); create sequence ids.named_seq increment 50;
    create table ids.small (id smallserial primary key); create sequence ids.invoice_number;
    create table ids.kinds (id serial primary key); create table ids.things (kind smallint references ids.kinds)`);
  const { idTables = [] } = await store.read();
  expect(Object.fromEntries([...idTables].filter(([name]) => name.startsWith("ids.")))).toEqual({
    "ids.always_id_seq": "ids.always",
    "ids.named_seq": "ids.named",
    "ids.plain_id_seq": "ids.plain",
  });
});
