import { expect, test } from "vitest";
import { together } from "../../store-proxy/batch.ts";
import { hasTableLocksAfter, isSplittable, mysqlStatements } from "./statements.ts";

test.each([
  ["insert ignore into `keys` values ('it\\'s; one') # isn't; two", true],
  ["replace into a values (1);", true],
  ["select * from a", false],
  ["call place(1)", false],
  ["lock tables a write", false],
  ["insert into a values (1); do release_lock('a')", false],
  ["insert into a select row_count()", false],
])("a transaction is added around %s: %s", (sql, isAdded) => {
  expect(isSplittable(mysqlStatements(sql))).toBe(isAdded);
});

test("a write behind a setting is a step", () => {
  expect(together(mysqlStatements("SET AUTOCOMMIT = 1;\nINSERT INTO a VALUES (1)")).writes).toEqual(["a"]);
});

test("table locks last until they are released", () => {
  expect(hasTableLocksAfter(mysqlStatements("LOCK TABLE a WRITE; delete from a"), false)).toBe(true);
  expect(hasTableLocksAfter(mysqlStatements("delete from a; UNLOCK TABLES"), true)).toBe(false);
});
