// @module-tag mysql
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Connection, createConnection } from "mysql2/promise";
import { afterAll, beforeAll, expect, test } from "vitest";
import { floorOf } from "../../../dev/testing/scheduling.ts";
import { Reaper } from "../../process/reaper.ts";
import { StoreProxy } from "../../store-proxy/store-proxy.ts";
import { MysqlDialect } from "./dialect.ts";
import { openLockMonitor } from "./lock-monitor.ts";
import { startMysql } from "./mysql.ts";
import { MysqlSession } from "./session.ts";

let folder = "";
let url = "";
const reaper = new Reaper();
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-mysql-gate-"));
  ({ url } = await startMysql(reaper, folder, { secrets: [], signal: new AbortController().signal }));
});
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function untilHeld(proxy: StoreProxy) {
  await expect.poll(() => proxy.held.length).toBe(1);
  const [step] = proxy.held;
  if (step === undefined) throw new Error("a step was held");
  return step;
}

async function urlThrough(proxy: StoreProxy): Promise<URL> {
  const proxied = new URL(url);
  proxied.host = `127.0.0.1:${await proxy.addListener({ name: "mysql", dialect: MysqlDialect, upstream: { host: "127.0.0.1", port: Number(proxied.port) } })}`;
  return proxied;
}

test("the proxy holds a write of MySQL twice: before it is executed, and before it is committed", async () => {
  await using proxy = new StoreProxy();
  const proxied = await urlThrough(proxy);
  await using beside = await MysqlSession.open(url);
  await beside.query("create table `keys` (name varchar(10) primary key)");
  await using session = await MysqlSession.open(proxied.href);
  const count = async () => (await beside.query("select count(*) as n from `keys`")).rows[0]?.["n"];

  proxy.close();
  const inserted = session.query("insert into `keys` values ('a')");
  const insert = await untilHeld(proxy);
  expect(insert.statement).toMatchObject({ kind: "write", writes: ["keys"] });
  expect(await insert.session.release()).toEqual({ result: "1 rows affected", hasFailed: false });
  insert.session.deliver();
  const commit = await untilHeld(proxy);
  expect(commit).toMatchObject({ isSplitCommit: true, publishes: ["keys"] });
  expect(await count()).toBe(0);
  await commit.session.release();
  expect(await count()).toBe(1);
  commit.session.deliver();
  await inserted;

  const refused = session.query("insert into `keys` values ('b')");
  await (await untilHeld(proxy)).session.refuse();
  insert.session.deliver();
  await expect(refused).rejects.toThrow("The table is full");
  proxy.reopen();
  expect((await session.query("select name from `keys`")).rows).toEqual([{ name: "a" }]);
});

test("a session that MySQL ends while a statement is held is not taken for one that its client has closed", async () => {
  await using proxy = new StoreProxy();
  const proxied = await urlThrough(proxy);
  const isEmpty = () => expect.poll(() => [...proxy.sessions].length).toBe(0);
  const closed = await MysqlSession.open(proxied.href);
  proxy.close();
  await closed[Symbol.asyncDispose]();
  await isEmpty();
  expect(proxy.hasLostSession).toBe(false);

  proxy.reopen();
  await using beside = await MysqlSession.open(url);
  await beside.query("create table lost (id int)");
  const session = await MysqlSession.open(proxied.href);
  const id = (await session.query("select connection_id() as id")).rows[0]?.["id"];
  proxy.close();
  const lost = expect(session.query("insert into lost values (1)")).rejects.toThrow();
  await untilHeld(proxy);
  await beside.query(`kill ${id}`);
  await lost;
  await isEmpty();
  expect(proxy.hasLostSession).toBe(true);
});

test("the proxy commits nothing for a client that has switched autocommit off", async () => {
  await using proxy = new StoreProxy();
  await using session = await MysqlSession.open((await urlThrough(proxy)).href);
  await session.query("create table undone (id int)");
  await session.query("set autocommit = 0");
  proxy.watch((step) => void step.session.release().then(() => step.session.deliver()));
  await session.query("insert into undone values (1)");
  await session.query("rollback");
  expect((await session.query("select id from undone")).rows).toEqual([]);
});

/** What the client sees of each statement, in a new database. */
async function resultsOf(at: string, statements: readonly string[]): Promise<readonly unknown[]> {
  await using session = await MysqlSession.open(at);
  for (const sql of ["drop database if exists same", "create database same", "use same"]) await session.query(sql);
  for (const table of ["a", "b"]) await session.query(`create table ${table} (id int primary key)`);
  const results: unknown[] = [];
  for (const sql of statements) results.push(await session.query(sql).catch(String));
  return results;
}

test.each(
  Object.entries({
    "the status of a write": ["insert into a values (1)"],
    "table locks": ["lock tables a write", "insert into a values (1)", "select * from b", "unlock tables"],
    "the commits of a procedure": [
      "create procedure twice() begin insert into a values (1); insert into a values (1); end",
      "call twice()",
      "select * from a",
    ],
    "row_count()": [
      "insert ignore into a values (1)",
      "insert ignore into a values (1)",
      "insert into a values (1)",
      "insert into a values (2), (3), (4)",
    ].flatMap((sql) => [sql, "select row_count()"]),
    "row_count() in a write": ["insert into a values (1), (2)", "insert into b select row_count()", "select * from b"],
  }),
)("the proxy does not change %s", async (_, statements) => {
  await using proxy = new StoreProxy();
  const { href } = await urlThrough(proxy);
  proxy.watch((step) => void step.session.release().then(() => step.session.deliver()));
  expect(await resultsOf(href, statements)).toEqual(await resultsOf(url, statements));
});

test("a request whose statements are refused can still unlock its tables", async () => {
  await using proxy = new StoreProxy();
  await using session = await MysqlSession.open((await urlThrough(proxy)).href);
  for (const table of ["locked", "other"]) await session.query(`create table ${table} (id int)`);
  await session.query("lock tables locked write");
  const stop = proxy.watch((step) => void step.session.refuse().then(() => step.session.deliver()));
  await expect(session.query("insert into locked values (1)")).rejects.toThrow("The table is full");
  await session.query("unlock tables");
  stop();
  expect((await session.query("select id from other")).rows).toEqual([]);
});

type Handler = (client: Connection, key: string) => Promise<unknown>;

/** Runs the minimum set of interleavings, with clients that may send batches. */
async function floor(handler: Handler, { isOnce = false, multipleStatements = true } = {}) {
  await using beside = await MysqlSession.open(url);
  await beside.query("create table if not exists ledger (id serial, name varchar(99))");
  await beside.query("create table if not exists claims (name varchar(99) primary key)");
  await beside.query("create or replace view done as select name from claims");
  await beside.query("create or replace procedure claim(wanted text) insert ignore into claims values (wanted)");
  await using monitor = await openLockMonitor(url, new AbortController().signal);
  await using one = new StoreProxy();
  await using other = new StoreProxy();
  const connect = async (proxy: StoreProxy) =>
    createConnection({ uri: (await urlThrough(proxy)).href, multipleStatements });
  const clients = [await connect(one), await connect(other)] as const;
  for (const client of clients) client.on("error", () => undefined);
  return await floorOf({
    requestsFor: (key) => [
      { proxy: one, keyNames: [key], send: () => handler(clients[0], key) },
      { proxy: other, keyNames: [key], send: async () => isOnce || handler(clients[1], key) },
    ],
    effectsOf: async (key) =>
      isOnce ? 0 : (await beside.query(`select 1 from ledger where name = '${key}'`)).rows.length,
    catalogue: await monitor.catalogue(),
  });
}

function batch(sql: string): Handler {
  return (client, key) => client.query(sql.replaceAll("$1", `'${key}'`));
}

const CLAIM = "insert ignore into claims values ($1)";
const BOOK_IF_NEW =
  "select count(*) into @n from done where name = $1; insert into ledger (name) select $1 from dual where @n = 0";

test.each([
  [`SET AUTOCOMMIT = 1;\n${BOOK_IF_NEW}; ${CLAIM};`, { effects: 2, gaps: [] }],
  [`${BOOK_IF_NEW}; call claim($1)`, { effects: 2, gaps: ["no switch inside a procedure"] }],
  [
    `${CLAIM}; set @won = row_count(); insert into ledger (name) select $1 from dual where @won = 1`,
    { effects: 1, gaps: [] },
  ],
  [`begin not atomic ${BOOK_IF_NEW}; ${CLAIM}; end`, { effects: 1, gaps: ["no switch inside a procedure"] }],
])("the floor of the batch %j", async (sql, expected) => {
  expect(await floor(batch(sql))).toEqual(expected);
});

test.each([
  [
    "set autocommit = 1; insert into claims values ($1); select 'ä;', row_count() from claims limit 1; set @a = 1",
    true,
  ],
  ["insert into claims values ($1); insert into claims values ($1), ($1); delete from claims", true],
  ["begin; insert into claims values ($1); rollback; select 1 from claims where name = $1", true],
  ["insert into claims values ($1); select 1", false],
])("the proxy does not change the response to %j", async (sql, multipleStatements) => {
  const direct = await createConnection({ uri: url, multipleStatements });
  const resultOf = async (client: Connection) => {
    const result = await batch(sql)(client, "same").then((both) => (both as unknown[])[0], String);
    return [result, (await direct.query("delete from claims where name = 'same'"))[0]];
  };
  let split: unknown;
  await floor(
    async (client) => {
      split = await resultOf(client);
    },
    { isOnce: true, multipleStatements },
  );
  expect(split).toEqual(await resultOf(direct));
  await direct.end();
});
