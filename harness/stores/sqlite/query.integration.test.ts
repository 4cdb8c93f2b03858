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
