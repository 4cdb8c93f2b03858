import { expect, test } from "vitest";
import { GroupReader } from "../stores/postgres/group.ts";
import { message } from "../stores/postgres/messages.ts";
import { accessOf, conflicts } from "./access.ts";
import { EMPTY_CATALOGUE, UNKNOWN_CATALOGUE } from "./catalogue.ts";
import { readStatement } from "./statement.ts";

test("a statement tells what it reads and writes, however names are written", () => {
  expect(readStatement('insert into "public"."Keys" ("key") values ($1)')).toMatchObject({
    kind: "write",
    writes: ["keys"],
  });
  expect(readStatement("select state from keys join ledger using (key)")).toMatchObject({
    kind: "read",
    reads: ["keys", "ledger", "key"].filter((name) => name !== "key"),
  });
  expect(readStatement("SELECT * FROM keys WHERE key = 'a' FOR UPDATE").locks).toBe(true);
});

test("a pool's check is not a step, and a lookup that begins with select 1 is", () => {
  expect(readStatement("select 1").kind).toBe("none");
  expect(readStatement('SELECT 1 AS "row_exists" FROM keys WHERE key = $1').kind).toBe("read");
});

test("an unknown function may touch everything", () => {
  expect(readStatement("select claim_key($1)")).toMatchObject({ kind: "write", touchesAll: true });
  expect(readStatement("select count(*) from ledger").touchesAll).toBe(false);
});

test("two reads commute, and two writes of one table do not", () => {
  const access = (sql: string) => accessOf({ statement: readStatement(sql), publishes: [] }, EMPTY_CATALOGUE);
  const [read, write] = [access("select key from keys"), access("update keys set state = 'done'")];
  expect(conflicts(read, read)).toBe(false);
  expect(conflicts(write, write)).toBe(true);
  expect(conflicts(write, access("insert into ledger values (1)"))).toBe(false);
});

test.each([
  ["select * from keys where key = 'a'", "select * from keys where key = ?"],
  [
    "insert into keys values ('it''s -- no comment', E'a\\'b', $$x$$) -- but this is",
    "insert into keys values (?, ?, ?)",
  ],
  ['update "Keys" set headers = \'{"content-type": "text/html; charset=utf-8"}\'', "update keys set headers = ?"],
])("values in the text do not make it another statement: %s", (sql, text) => {
  expect(readStatement(sql).text).toBe(text);
});

test("a semicolon in a value does not make two statements of one", () => {
  const bytes = message("Q", "update keys set type = 'text/html; charset=utf-8'");
  const group = new GroupReader().add({ type: "Q", bytes });
  expect(group?.statements).toHaveLength(1);
});

test("without a catalogue, a read conflicts with the commit of any table", () => {
  const read = { statement: readStatement("select key from done"), publishes: [] };
  const commit = { statement: readStatement("commit"), publishes: ["keys"] };
  expect(conflicts(accessOf(read, EMPTY_CATALOGUE), accessOf(commit, EMPTY_CATALOGUE))).toBe(false);
  expect(conflicts(accessOf(read, UNKNOWN_CATALOGUE), accessOf(commit, UNKNOWN_CATALOGUE))).toBe(true);
});
