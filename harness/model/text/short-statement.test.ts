import { expect, test } from "vitest";
import { shortStatement } from "./short-statement.ts";

test.each([
  [
    "select keys.caller, keys.key, keys.request, keys.answer from keys where keys.caller = $1::varchar and keys.key = $2",
    "select … from keys where caller = $1 and key = $2",
  ],
  [
    "select ? as row_exists from (select ? as dummy_column) dummy_table where exists (select ? from keys keys where ((keys.key = $1)))",
    "select … from … where exists (select ? from keys where ((key = $1)))",
  ],
  [
    "insert into keys (caller, key, request) values ($1, $2, $3) on conflict (caller, key) do nothing returning key",
    "insert into keys … on conflict (caller, key) do nothing returning key",
  ],
  [
    "with claimed as ( insert into keys (scope, key) values ($1, $2) on conflict do nothing returning key, scope, state) select ?",
    "with claimed as (insert into keys … on conflict do nothing returning …) select ?",
  ],
  [
    "select id, extract(epoch from now() - created_at) as age from keys where key = $1",
    "select … from keys where key = $1",
  ],
  [
    "update keys set owner = excluded.owner, expires_at = (select now() from clock where id = $2) where key = $1",
    "update keys set owner = excluded.owner, … where key = $1",
  ],
  [
    "update jobs set done = true where id = (select id from jobs where run_at < now() and not done for update skip locked limit ?)",
    "update jobs set done = true where id = (select … for update skip locked)",
  ],
  [
    "evalsha ? ? bull:mail:wait bull:mail:paused bull:mail:meta bull:mail:id",
    "evalsha … bull:mail:wait bull:mail:paused …",
  ],
  ["update keys set answer = $3 where key = $2", "update keys set answer = $3 where key = $2"],
])("a long statement keeps its table and its condition: %s", (text, short) => {
  expect(shortStatement(text, 58, 85)).toBe(short);
});

test("a statement that is still too long loses its middle", () => {
  const text = `delete from keys where ${"state <> ? and ".repeat(20)}owner = $1`;
  expect(shortStatement(text, 60)).toMatch(/^delete from keys where .*… .*owner = \$1$/);
});
