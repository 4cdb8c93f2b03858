import { expect, test } from "vitest";
import { sqliteStatements } from "./statements.ts";

test.each([
  ["select * from `a` where [b] = :b and c in (?1, @c, $d, %s)", "select * from a where b = ? and c in (?, ?, ?, ?)"],
  ["update a set b = 'it''s', c = 0xBEEF, d = 1e9 -- secret", "update a set b = ?, c = ?, d = ?"],
  ['select "a"."b" from "a" where "a"."b" = "secret" or c = "two words"', "select a.b from a where a.b = ? or c = ?"],
  ['insert into "a" ("b") values ("secret"), (lower("other"))', "insert into a (b) values (?), (lower(?))"],
  ['update "a" set "b" = "b" + 1', "update a set b = b + ?"],
  ["select 1 from a where b = 'never closed", "select ? from a where b = ?"],
])("%s loses its values and keeps its names", (sql, text) => {
  expect(sqliteStatements(sql).map((one) => one.text)).toEqual([text]);
});

test.each([
  ["insert or ignore into a select * from b", { kind: "write", reads: ["b"], writes: ["a"] }],
  ["replace into a values (1)", { kind: "write", writes: ["a"] }],
  ["select julianday('now') from a", { kind: "read", reads: ["a"] }],
  ["select last_insert_rowid()", { kind: "none" }],
  ["pragma foreign_keys = on", { kind: "none" }],
  ["begin immediate", { kind: "begin" }],
])("%s has its kind and its tables", (sql, statement) => {
  expect(sqliteStatements(sql)).toMatchObject([statement]);
});
