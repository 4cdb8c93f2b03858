import { expect, test } from "vitest";
import { differencesOf } from "./differences.ts";

const NOW = Date.parse("2026-12-01T12:00:00Z");

function between(from: string | null, to: string | null): readonly string[] {
  const table = { name: "t", columns: { c: "other" }, primaryKey: [], references: {} } as const;
  const found = differencesOf({ table, kind: "update", before: { c: from }, after: { c: to } }, NOW);
  return found.map(({ column, step }) => `${column} ${step ?? "replaced"}`);
}

test.each<[string, string | null, string, readonly string[]]>([
  ["a decimal", "0.1", "0.3", ["c 0.2"]],
  ["a number beyond a double", "1000000000000000000000", "999999999999999998001", ["c -1999"]],
  ["money as text", "$1,000.00", "$980.01", ["c -19.99"]],
  ["a number within JSON", '{"a":{"credit":1}}', '{"a":{"credit":3.5}}', ["c/a/credit 2.5"]],
  ["a long number within JSON", '{"n": 1000000000000000000000}', '{"n": 1000000000000000000007}', ["c/n 7"]],
  ["a list", '{"items":[1]}', '{"items":[1,{"n":5}]}', ["c/items 1"]],
  ["an item of a list", '[{"n":1}]', '[{"n":2}]', ["c/*/n 1"]],
  ["a map by ids", '{"a1":true}', '{"a1":true,"b2":true}', ["c 1"]],
  ["a text that grows", "a,b", "a,b,cd", ["c 3"]],
  ["a status", "open", "paid", ["c replaced"]],
  ["a time that is set", null, "2026-12-01 12:00:00+00", ["c replaced"]],
  ["a time that is extended", "2026-12-05 00:00:00+00", "2026-12-06 00:00:00+00", ["c 86400"]],
  ["a time that follows the clock", "2020-01-01 00:00:00+00", "2026-12-01 12:00:00+00", []],
  ["such a time as a number", String(NOW - 40), String(NOW), []],
])("%s", (_, from, to, expected) => {
  expect(between(from, to)).toEqual(expected);
});
