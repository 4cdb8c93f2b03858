import { expect, test } from "vitest";
import { shortStatement } from "./short-statement.ts";

test.each([
  [
    "select keys.caller, keys.key, keys.request, keys.answer from keys where keys.caller = $1::varchar and keys.key = $2",
    "select … from keys where caller = $1 and key = $2",
  ],
  [
    "select ? as row_exists from (select ? as dummy_column) dummy_table where exists (select ? from keys keys where ((keys.key = $1)))",
    "select … from keys where ((keys.key = $1)))",
  ],
  [
    "insert into keys (caller, key, request) values ($1, $2, $3) on conflict (caller, key) do nothing returning key",
    "insert into keys … on conflict (caller, key) do nothing r…",
  ],
  [
    "with claimed as ( insert into keys (scope, key) select $1, $2 where not exists (select from keys) on conflict do nothing) select ?",
    "with … insert into keys … on conflict do nothing) select ?",
  ],
  [
    "select id, extract(epoch from now() - created_at) as age from keys where key = $1",
    "select … from keys where key = $1",
  ],
  [
    "update keys set owner = excluded.owner, expires_at = excluded.expires_at where key = $1",
    "update keys set owner = excluded.owner, … where key = $1",
  ],
  ["update keys set answer = $3 where key = $2", "update keys set answer = $3 where key = $2"],
])("a long statement keeps its table and its condition: %s", (text, short) => {
  expect(shortStatement(text, 58)).toBe(short);
});
