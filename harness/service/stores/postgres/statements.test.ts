import { expect, test } from "vitest";
import { postgresStatements } from "./statements.ts";

const read = (sql: string) => postgresStatements(sql)[0]?.statement;

test.each([
  ['select * from a, "App"."Keys" join (select * from c) d using (x)', ["a", "keys", "c"], []],
  ["select (select x from a), x = any (array(table b)) from unnest($1) x", ["a", "b"], []],
  ["select x /* a /* nested */ from b */ from a where y like $1 escape '!'", ["a"], []],
  ["with t as (delete from a returning x) insert into b select * from t", ["t"], ["a", "b"]],
  ["merge into a using b on true when matched then update set x = 1", ["b"], ["a"]],
  ["select pg_try_advisory_lock(hashtext($1))", ["advisory locks"], []],
])("the parser finds every table in %s", (sql, reads, writes) => {
  const statement = read(sql);
  expect([statement?.reads.toSorted(), statement?.writes.toSorted()]).toEqual([reads.toSorted(), writes]);
  expect(statement?.touchesAll).toBe(false);
});

test.each([
  "select x from a order by app.claim(x)",
  "select * into b from a",
  "execute claim(1)",
  "commit prepared 'x'",
  "set constraints all immediate",
  "truncate a",
  "this is no SQL",
])("%s conflicts with everything", (sql) => {
  expect(read(sql)).toMatchObject({ kind: "write", touchesAll: true });
});

test.each(["", ";", "-- ping", "select 1", "show timezone", "savepoint a", "select oid from pg_catalog.pg_type"])(
  "%j is not a step",
  (sql) => expect(read(sql)?.kind).toBe("none"),
);

test("a batch is divided where PostgreSQL divides it", () => {
  const parts = postgresStatements("select 'ä;' from a; do $a1$ begin null; end $a1$; select 1 from b for update;");
  expect(parts.map(({ sql }) => sql.trim())).toEqual([
    "select 'ä;' from a",
    "do $a1$ begin null; end $a1$",
    "select 1 from b for update",
  ]);
  expect(parts.map(({ statement }) => statement.locks)).toEqual([false, true, true]);
});
