import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import Database from "libsql";
import { afterAll, expect, test } from "vitest";
import { sqlAt } from "../list.ts";

const scratch = mkdtempSync(join(tmpdir(), "idemproof sqlite?#%-"));
const writer = new Database(join(scratch, "app.db"));
writer.exec(`pragma journal_mode = wal; create table orders (id integer, note text, hash blob);
  insert into orders values (1, 'ä', null), (9007199254740993, 'b', x'00ff')`);
afterAll(() => {
  writer.close();
  rmSync(scratch, { recursive: true });
});

function read(queries: string[], url = "sqlite://${scratch}/app.db", timeoutMs = 60_000) {
  return sqlAt(url, { directory: scratch, names: { scratch } }).query(
    url,
    queries,
    new AbortController().signal,
    timeoutMs,
  );
}

test("reads the commits in the WAL, and not the open transaction of a writer", async () => {
  writer.exec("begin; insert into orders values (3, 'c', null)");
  const readings = await read(["select * from orders;", "select note from orders where 0"]);
  writer.exec("rollback");
  expect(readings).toEqual([
    {
      columns: ["id", "note", "hash"],
      rows: [
        { id: 1, note: "ä", hash: null },
        { id: "9007199254740993", note: "b", hash: "00ff" },
      ],
    },
    { columns: ["note"], rows: [] },
  ]);
});

test("a text that is not UTF-8 is read, and the order and the names of a query stay", async () => {
  const broken = "select cast(x'61ff' as text) as a, '' as b, 0.5 as c; -- the end";
  const sorted = "with own as (select note from orders) select note from own order by 1 desc";
  const readings = await read([broken, sorted, "pragma user_version"]);
  expect(readings.map(({ rows }) => rows)).toEqual([
    [{ a: "a\ufffd", b: "", c: 0.5 }],
    [{ note: "ä" }, { note: "b" }],
    [{ user_version: 0 }],
  ]);
});

test("a long query of a file without WAL does not lock out a writer that never waits", async () => {
  const service = new Database(join(scratch, "journal.db"), { timeout: 0 });
  service.exec("pragma synchronous = off; create table t (n); insert into t values (0)");
  const errors: unknown[] = [];
  const writing = setInterval(() => {
    try {
      service.exec("insert into t values (1)");
    } catch (error) {
      errors.push(error);
    }
  }, 5);
  const long =
    "with recursive n(i) as (select min(n) from t union all select i + 1 from n where i < 1e6) select max(i) from n";
  const [reading] = await read([long], "sqlite://journal.db").finally(() => clearInterval(writing));
  expect([errors, reading?.rows]).toEqual([[], [{ "max(i)": 1_000_000 }]]);
});

test("a commit that keeps its lock for ever does not stop a query of a file without WAL", async () => {
  const [service, other] = [1, 2].map(() => new Database(join(scratch, "stuck.db"), { timeout: 0 }));
  service?.exec("create table t (n); insert into t values (0)");
  other?.exec("begin; select * from t");
  expect(() => service?.exec("begin; insert into t values (1); commit")).toThrow("database is locked");
  const [reading] = await read(["select n from t"], "sqlite://stuck.db", 20_000);
  expect([reading?.rows, service?.inTransaction, other?.inTransaction]).toEqual([[{ n: 0 }], true, true]);
});

test("lists the columns of a file beside the target file", async () => {
  const [reading] = await read([sqlAt("sqlite://app.db").syntax.columns], "sqlite://app.db");
  expect(reading?.rows[0]).toEqual({ owner: '"orders"', name: '"id"', type: "integer" });
});

test.each([
  ["delete from orders returning id", /readonly/],
  ["select * from missing", /no such table/],
  ["select json(iif(id = 1, '1', note)) from orders", /malformed JSON/],
])("names the query that fails: %s", async (sql, words) => {
  await expect(read(["select 1", sql])).rejects.toMatchObject({ index: 1, message: expect.stringMatching(words) });
});

test("a missing file is an error, and not an empty database", async () => {
  await expect(read(["select 1"], "sqlite://other.db")).rejects.toThrow(/found no file .*other\.db/);
});

test("ends a query that never would", async () => {
  const endless = "with recursive n as (select 1 union all select 1 from n) select count(*) from n";
  await expect(read([endless], undefined, 500)).rejects.toThrow("no result within 500 ms");
});
