import { mkdir, mkdtemp, readdir, readFile, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Database from "libsql";
import { afterAll, describe, expect, test } from "vitest";
import { changesIn, commitsIn, expectBounds } from "../../../dev/testing/change-logs.ts";
import type { ChangeLog } from "../changes/change-log.ts";
import { sqliteAccess } from "./access.ts";
import { openChangeLog } from "./change-log.ts";
import { sqliteLogs } from "./file-logs.ts";
import { sqliteControls } from "./refused-writes.ts";

const { signal } = new AbortController();
const root = await mkdtemp(join(tmpdir(), "idemproof-change-log-"));
afterAll(() => rm(root, { recursive: true, force: true }));

/** Opens a database as a service that does not wait for locks. */
async function service(schema: string) {
  const folder = await mkdtemp(join(root, "service-"));
  const path = join(folder, "shop data");
  const database = new Database(path, { timeout: 0 });
  const run = (sql: string): void => void database.exec(sql);
  run(`pragma synchronous = off; ${schema}`);
  return { folder, path, run };
}

async function opened(path: string, isOwn = true): Promise<ChangeLog> {
  const log = await openChangeLog(path, { signal, isOwnDatabase: isOwn, isOwnServer: isOwn });
  if (typeof log === "string") throw new Error(log);
  return log;
}

test("a row of the run's own file can be rewritten, and its number stays a number", async () => {
  const { path, run } = await service("create table claims (key text primary key, at integer)");
  await using log = await opened(path);
  run("insert into claims values ('a''b', 1700), ('c', 1700)");
  const [table] = log.tables();
  if (table === undefined) throw new Error("the file has a table");
  await changesIn(log);
  await log.rewrite?.({ table, values: { key: "a'b", at: "1700" } }, { at: "1100" });
  run("delete from claims where typeof(at) <> 'integer'");
  expect(await changesIn(log)).toEqual([["claims", { key: "a'b", at: "1700" }, { key: "a'b", at: "1100" }]]);
});

describe.each([
  ["triggers", true, "delete"],
  ["triggers", true, "wal"],
  ["a comparison", false, "delete"],
  ["a comparison", false, "wal"],
])("%s (own file: %s, journal: %s)", (_, isOwn, mode) => {
  const journal = `pragma journal_mode = ${mode};`;

  test("the log has inserts, old values, and deletes, and nothing of a rollback", async () => {
    const { path, run } = await service(`${journal} create table "a ""b""" (id integer primary key, items int);
      insert into "a ""b""" values (1, 10), (2, 5)`);
    await using log = await opened(path, isOwn);
    run(`begin; update "a ""b""" set items = 0; rollback`);
    run(`begin; delete from "a ""b""" where id = 2; update "a ""b""" set items = 9;
      insert into "a ""b""" values (3, null); commit`);
    expect(await changesIn(log)).toEqual([
      ['a "b"', { id: "2", items: "5" }, null],
      ['a "b"', { id: "1", items: "10" }, { id: "1", items: "9" }],
      ['a "b"', null, { id: "3", items: null }],
    ]);
    expect(await changesIn(log)).toEqual([]);
  });

  test("values are exact, and bytes that are not UTF-8 do no harm", async () => {
    const { path, run } = await service(`${journal} create table t (big, rate, bytes, broken, note, empty)`);
    await using log = await opened(path, isOwn);
    run("insert into t values (9223372036854775807, 0.1 + 0.2, x'61ff', cast(x'61ff' as text), 'it''s, NULL', '')");
    const numbers = { big: "9223372036854775807", rate: "0.30000000000000004" };
    const texts = { bytes: "61ff", broken: "a\ufffd", note: "it's, NULL", empty: "" };
    expect(await changesIn(log)).toEqual([["t", null, { ...numbers, ...texts }]]);
  });

  test("readings do not lock out the service, and lose nothing meanwhile", async () => {
    const { path, run } = await service(`${journal} create table t (id integer primary key, note text)`);
    await using log = await opened(path, isOwn);
    let [written, seen] = [0, 0];
    const errors: unknown[] = [];
    const writer = setInterval(() => {
      try {
        run(`insert into t values (${++written}, hex(randomblob(500)))`);
      } catch (error) {
        errors.push(error);
      }
    }, 2);
    while (written < 300) seen += (await changesIn(log)).length;
    clearInterval(writer);
    expect([errors, seen + (await changesIn(log)).length]).toEqual([[], written]);
  });
});

test("a change has the time of its statement", async () => {
  const { path, run } = await service("create table ticks (n int)");
  await using log = await opened(path);
  await expectBounds(log, async () => run("insert into ticks values (1)"));
});

test("an insert that gives way leaves `total_changes()` as it is", async () => {
  const { path, run } = await service("create table t (key text primary key); insert into t values ('a')");
  await using log = await opened(path);
  run(`create temp table counts as select total_changes() as before; insert or ignore into t values ('a');
    insert into t select 'changed' from counts where total_changes() > before`);
  expect(await changesIn(log)).toEqual([]);
});

test("a table of the user's file that is too large to compare still shows that it has changed", async () => {
  const { path, run } = await service(`create table wallets (id integer primary key, balance int);
    with recursive r(i) as (select 0 union all select i + 1 from r) insert into wallets select i, 5 from r limit 10001`);
  await using log = await opened(path, false);
  expect(await log.changedUnseen?.()).toEqual([]);
  run("update wallets set balance = 4 where id = 7");
  expect(await log.changedUnseen?.()).toEqual(["wallets"]);
});

test.each([0, 10_000])(
  "an insert that replaces a row shows it, and one that gives way does not (%i more rows)",
  async (more) => {
    const { path, run } = await service(`create table t (id integer primary key, key text unique, n int);
    insert into t values (1, 'a', 10), (2, 'b', 20);
    with recursive r(i) as (select 0 union all select i + 1 from r) insert into t (id) select -i from r limit ${more}`);
    await using log = await opened(path);
    run(`insert or ignore into t values (1, 'x', 0); insert into t values (3, 'c', 30);
    insert or replace into t values (1, 'a', 9); replace into t (key, n) values ('b', 19);
    insert into t values (9, 'c', 0) on conflict (key) do update set n = 29`);
    const changes = (await commitsIn(log)).flatMap((commit) => commit.changes);
    expect(changes.map(({ kind, before, after }) => `${kind} ${before?.["n"] ?? ""}>${after?.["n"] ?? ""}`)).toEqual([
      ...["insert >30", "update 10>9", "delete 20>", "insert >19", "update 30>29"],
    ]);
  },
);

test("the log survives the housekeeping of a restart, and fails if a table is replaced", async () => {
  const { path, run } = await service("create table t (n int); create table old (n int); create index i on t (n)");
  await using log = await opened(path);
  run("insert into t values (1); analyze; drop index i; drop table old; vacuum; create table later (n int)");
  run("insert into t values (2)");
  expect(await changesIn(log)).toEqual([1, 2].map((n) => ["t", null, { n: `${n}` }]));
  expect(log.omitted).toEqual([expect.stringMatching(/not watched: later$/)]);
  run("drop table t; create table t (n int)");
  await expect(changesIn(log)).rejects.toThrow("replaced the table t");
});

test("neither init nor the fault that refuses a write sees the log, and the log does not see that fault", async () => {
  const { path, run } = await service("create table t (n int)");
  await using log = await opened(path);
  const { query, syntax } = sqliteAccess();
  const [columns] = await query(`sqlite://${path}`, [syntax.columns], signal, 30_000);
  expect(columns?.rows.map(({ owner }) => owner)).toEqual(['"t"']);
  const controls = (await sqliteControls(path, true)) ?? expect.fail("the file is not taken for SQLite");
  await controls.learnWrites(async () => run("insert into t values (1)"));
  expect(await (await controls.failOnce(2))()).toEqual({ hasFired: false });
  expect([(await changesIn(log)).length, log.omitted]).toEqual([2, []]);
});

test("files in the scratch folder are found, and a file that a link there leads to is not changed", async () => {
  const [own, users] = [await service("create table own (n int)"), await service("create table users (n int)")];
  await mkdir(join(own.folder, "data"));
  await symlink(users.path, join(own.folder, "data", "link.db"));
  const bytes = await readFile(users.path);
  const search = { directory: ".", names: { scratch: own.folder }, searches: true, signal };
  const { named, found } = await sqliteLogs(["postgres", "sqlite://${scratch}/data/link.db"], search);
  const logs = (await Promise.all([...named, ...found])).filter((log) => typeof log !== "string");
  await Promise.all(logs.map((log) => log[Symbol.asyncDispose]()));
  expect(logs.map((log) => [log.tables()[0]?.name, log.omitted.length])).toEqual([
    ["users", 1],
    ["own", 0],
  ]);
  expect([await readFile(users.path), await readdir(users.folder)]).toEqual([bytes, ["shop data"]]);
});

test("a delete of all rows is seen, and an added column and a dropped table are named", async () => {
  const { path, run } = await service("create table t (n); create table gone (n); insert into t values (1)");
  await using log = await opened(path);
  run("alter table t add note; delete from t; drop table gone");
  expect(await changesIn(log)).toEqual([["t", { n: "1" }, null]]);
  expect(log.omitted).toEqual(["SQLite columns that were added during the run are not watched: t.note"]);
  expect(await log.dropped?.()).toEqual(["gone"]);
});

test("the update of an upsert is refused, although the first request inserts", async () => {
  const { path, run } = await service("create table t (id int primary key, n int)");
  const controls = (await sqliteControls(path, false)) ?? expect.fail("the file is not taken for SQLite");
  await controls.learnWrites(async () => run("insert into t values (1, 1) on conflict do update set n = n + 1"));
  expect(await (await controls.failOnce(1))()).toEqual({ hasFired: true, place: "an update of t" });
});
