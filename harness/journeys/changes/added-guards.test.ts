import { expect, test } from "vitest";
import { addsGuard } from "./added-guards.ts";

type Files = Readonly<Record<string, string>>;

test.each<[string, boolean, Files, Files]>([
  ["a new lock", true, { "a.js": "select 1" }, { "a.js": "select 1 for update" }],
  ["a new index", true, {}, { "migrations/2.sql": "create unique index on keys (key)" }],
  ["an edit beside a guard", false, { "a.js": "transaction(a)" }, { "a.js": "transaction(a.trim()); block(clock)" }],
  ["a moved guard", false, { "a.js": "transaction(a)" }, { "b.js": "transaction(a)" }],
  ["a new test or page", false, {}, { "a.test.js": "transaction(a)", "README.md": "a lock" }],
])("%s may repair something: %s", (_, expected, before, after) => {
  const changed = Object.keys({ ...before, ...after });
  const changes = {
    files: changed,
    changed,
    oldTextOf: (file: string) => before[file],
    textOf: (file: string) => after[file],
  };
  expect(addsGuard(changes)).toBe(expected);
});
