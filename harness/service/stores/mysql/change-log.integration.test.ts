// @module-tag mysql
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { changesIn, commitsIn, expectBounds } from "../../../dev/testing/change-logs.ts";
import { inSmallHeap, moduleAt } from "../../../dev/testing/small-heap.ts";
import { Reaper } from "../../process/reaper.ts";
import type { RunningServer } from "../../server.ts";
import type { ChangeLog } from "../changes/change-log.ts";
import { openChangeLog } from "./change-log.ts";
import { startMysql } from "./mysql.ts";
import { MysqlSession } from "./session.ts";

const { signal } = new AbortController();
const reaper = new Reaper();
let folder = "";
let server: RunningServer;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "idemproof-change-log-"));
  server = await startMysql(reaper, folder, { secrets: [], signal, showsChanges: true });
  await run("create user reader@'127.0.0.1'", "grant select on idemproof.* to reader@'127.0.0.1'");
}, 180_000);
afterAll(async () => {
  await reaper[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

async function run(...statements: readonly string[]): Promise<void> {
  await using session = await MysqlSession.open(server.url);
  for (const sql of statements) await session.query(sql);
}

async function opened(user = "root"): Promise<ChangeLog> {
  const url = user === "root" ? server.url : server.url.replace(/\/\/.*@/, `//${user}@`);
  const log = await openChangeLog(url, { signal, isOwnDatabase: false, isOwnServer: false });
  if (typeof log === "string") throw new Error(log);
  return log;
}

test("a row can be rewritten only in the run's own database", async () => {
  await run("create table claims (`key` varchar(9) primary key, at timestamp(3))");
  await using foreign = await opened();
  expect(foreign.rewrite).toBeUndefined();
  const own = await openChangeLog(server.url, { signal, isOwnDatabase: true, isOwnServer: true });
  if (typeof own === "string") throw new Error(own);
  await using log = own;
  await run("insert into claims values ('a\\\\b', now())");
  const [inserted] = (await commitsIn(log)).flatMap(({ changes }) => changes);
  if (!inserted?.after) throw new Error("the log has the insert");
  const at = "2026-01-02 03:04:05.678";
  await log.rewrite?.({ table: inserted.table, values: inserted.after }, { at });
  expect(await changesIn(log)).toEqual([["claims", inserted.after, { key: "a\\b", at }]]);
});

describe.each([
  ["the binary log", "root"],
  ["a comparison, for a user who may not replicate,", "reader"],
])("%s", (_, user) => {
  test("has inserts, old values, and deletes, and nothing of a rollback or of another database", async () => {
    const table = `${user}_stock`;
    await run(`create table ${table} (id int primary key, items int)`, `insert into ${table} values (1, 10), (2, 5)`);
    await using log = await opened(user);
    await run("begin", `update ${table} set items = 0`, "rollback");
    await run(`create database ${table}`, `create table ${table}.${table} (id int) select 1 as id`);
    const writes = [`delete from ${table} where id = 2`, `update ${table} set items = 9`];
    await run("begin", ...writes, `insert into ${table} values (3, null)`, "commit");
    expect(await changesIn(log)).toEqual([
      [table, { id: "2", items: "5" }, null],
      [table, { id: "1", items: "10" }, { id: "1", items: "9" }],
      [table, null, { id: "3", items: null }],
    ]);
    expect(log.omitted).toEqual(user === "root" ? [] : [expect.stringMatching(/no binary log.*denied.*is not seen/)]);
  });

  test("has exact values, also in a table that is made during the run", async () => {
    await using log = await opened(user);
    await run(
      `create table ${user}_values (wei decimal(40, 2), big bigint unsigned, doc json, state enum('a,b', 'paid'),
        bytes binary(3), flag bit(1), at datetime(6), rate float, note text character set utf8mb4)`,
      `insert into ${user}_values values (-12345678901234567890123.45, 18446744073709551615,
        '{"n": 9007199254740993}', 'a,b', x'61ff', 1, '2026-01-02 03:04:05.678901', 0.1, 'é😀')`,
    );
    expect((await commitsIn(log)).flatMap(({ changes }) => changes.map(({ after }) => after))).toEqual([
      {
        ...{ wei: "-12345678901234567890123.45", big: "18446744073709551615", state: "a,b", bytes: "61ff00" },
        ...{ flag: "1", at: "2026-01-02 03:04:05.678901", rate: "0.1", note: "é😀" },
        doc: expect.stringMatching(/^\{"n": ?"?9007199254740993"?\}$/),
      },
    ]);
  });

  test("has each change once, across a restart", async () => {
    await run(`create table ${user}_events (n int)`);
    await using log = await opened(user);
    await run(`insert into ${user}_events values (1)`);
    await server.store?.restart?.();
    await run(`insert into ${user}_events values (1)`);
    expect(await changesIn(log)).toEqual([1, 2].map(() => [`${user}_events`, null, { n: "1" }]));
    await server.store?.restart?.();
    expect(await changesIn(log)).toEqual([]);
  });
});

test("the times of a commit are tight, although the log has only seconds", async () => {
  await run("create table ticks (n int)");
  await using log = await opened();
  await expectBounds(log, () => run("begin", "insert into ticks values (1)", "insert into ticks values (2)", "commit"));
});

test("an XA transaction counts at its commit, and a savepoint undoes only what it can", async () => {
  await run("create table parts (n int)", "create table plain (n int) engine = MyISAM");
  await using log = await opened();
  const xa = (n: number) => [`xa start '${n}'`, `insert into parts values (${n})`, `xa end '${n}'`];
  await run(...xa(1), "xa prepare '1'", "xa rollback '1'", ...xa(2), "xa prepare '2'", "xa commit '2'");
  await run(...xa(3), "xa commit '3' one phase");
  const undone = ["savepoint s", "insert into parts values (6)", "insert into plain values (4)", "rollback to s"];
  await run("begin", "insert into parts values (5)", ...undone, "commit");
  expect(await changesIn(log)).toEqual([2, 3, 4, 5].map((n) => [n === 4 ? "plain" : "parts", null, { n: `${n}` }]));
});

test("a session that logs statements is named as omitted", async () => {
  await run("create table notes (n int)");
  await using log = await opened();
  await run("set binlog_format = statement", "/* app=shop */ -- traced\n insert into notes values (1)");
  expect(await changesIn(log)).toEqual([]);
  expect(log.omitted).toEqual([expect.stringContaining("binlog_format")]);
});

test("a truncate is one delete, and a dropped table is named, but not those of another database", async () => {
  await run("create database other", "create table other.kept (n int)", "create table other.`b``c` (n int)");
  await run("create table kept (n int)", "create table a (n int)", "create table `b``c` (n int)");
  await using log = await opened();
  await run("truncate other.kept", "/* reset */ TRUNCATE TABLE `idemproof`.`b``c`", "drop table other.kept, a");
  expect(await changesIn(log)).toEqual([["b`c", null, null]]);
  expect(await log.dropped?.()).toEqual(["a"]);
});

test("a table is found if the log has its name in lower case, as on macOS", async () => {
  await using log = await opened();
  await run("create table invoice (n int)", "insert into invoice values (1)", "rename table invoice to Invoice");
  expect(await changesIn(log)).toEqual([["Invoice", null, { n: "1" }]]);
});

test("shapes have keys, references, and the kinds of columns", async () => {
  await run(
    "create table orders (id int primary key)",
    "create table items (id int primary key, parent int, order_id int, paid boolean, at date, foreign key (parent) references orders (id))",
  );
  await using log = await opened();
  expect(log.tables().find(({ name }) => name === "items")).toEqual({
    name: "items",
    columns: { id: "number", parent: "number", order_id: "number", paid: "boolean", at: "time" },
    primaryKey: ["id"],
    references: { parent: "orders", order_id: "orders" },
  });
});

test("the stream ends at the limit for changed rows, within one transaction", async () => {
  await run("create table digits select 0 as n union select 1 union select 2 union select 3 union select 4");
  await run("create table bulk (n int)");
  const rows = [..."abcdefgh"].map((alias) => `digits ${alias}`).join(", ");
  const body = `const { MysqlSession } = await import(${moduleAt("service/stores/mysql/session")});
    const url = ${JSON.stringify(server.url)};
    const log = await tested.openChangeLog(url, { signal: new AbortController().signal });
    const session = await MysqlSession.open(url);
    await session.query("insert into bulk select 1 from ${rows}");
    const found = await log.read().next().then(() => "read", ({ message }) => message);
    await Promise.all([session, log].map((one) => one[Symbol.asyncDispose]()));
    return found;`;
  expect(await inSmallHeap("service/stores/mysql/change-log", body)).toContain("changed rows. Raise the heap");
});
