import { expect, test } from "vitest";
import { postgresStatements } from "../stores/postgres/statements.ts";
import { readStatement } from "./statement.ts";

test.each([
  ["select * from a, b", ["a", "b"], []],
  ["select x, y from a as one,b two where x in (1, 2) order by x, y", ["a", "b"], []],
  ["select * from (select x, y from a) s, b join c using (x, y), d", ["a", "b", "c", "d"], []],
  ["select * from (a join b on a.x = b.x), unnest($1) u(x), only c", ["a", "b", "c"], []],
  ['select * from "order" "order", "my-app"."Schlüssel"', ["order", "schlüssel"], []],
  ["select extract(epoch from at), x is distinct from y, z from a", ["a"], []],
  ["(select x from a) union table b", ["a", "b"], []],
  ["with keys as (select * from keys) select * from keys", ["keys"], []],
  ["select pg_catalog.count(t) from (select * from app.keys) t", ["keys"], []],
  ["select * from pg_catalog.pg_class, keys", ["pg_class", "keys"], []],
  ["select * from pg_catalog.pg_locks", ["pg_locks"], []],
  ["select * from pg_search_documents", ["pg_search_documents"], []],
  ["set @state = (select state from a)", ["a"], []],
  ["update offers set x = 1, y = 2 from a, b returning x, y", ["a", "b"], ["offers"]],
  ["update a join b on a.x = b.x set b.y = 1", [], ["a", "b"]],
  ["delete from a using b, c", ["b", "c"], ["a"]],
  ["insert into a (x, y) select x, y from b on conflict (x) do update set x = 1, y = 2", ["b"], ["a"]],
  ["with s (x) as (select 1), t (x) as (delete from a returning x) select x::decimal(9) from t", ["t"], ["a"]],
])("every table is found in %s", (sql, reads, writes) => {
  const kind = writes.length > 0 ? "write" : "read";
  expect(readStatement(sql)).toMatchObject({ kind, reads, writes, touchesAll: false });
});

test.each([
  ["insert into log values (1)", ["log"]],
  ["insert into orders select * from log", ["orders"]],
  ["insert into log select max(x) from log", []],
  ["with a as (update orders set x = 1) insert into log values (1)", ["log"]],
  ["merge into log using a on true when matched then delete", []],
])("%s only adds to %j", (sql, onlyAddsTo) => {
  expect(readStatement(sql)).toMatchObject({ onlyAddsTo });
  expect(postgresStatements(sql)[0]?.statement).toMatchObject({ onlyAddsTo });
});

test("a table with its schema and without it can be one table", () => {
  expect(readStatement("delete from app.keys").writes).toEqual(["keys"]);
});

test.each([
  "select now(), try_lock($1)",
  "select now() as at, try_lock($1) as got",
  "select distinct on (x) try_lock(x) from a",
  "select * from a, claim($1)",
  "insert into claim (x) values (claim($1))",
  "with source as (select app.claim($1)) select pg_catalog.count(t) from source t",
  "select pg_advisory_lock(oid::int, $1) from pg_catalog.pg_class",
  "set @got = get_lock('a', 1)",
  "delete a from a join b using (x)",
  "begin not atomic call claim()",
])("%s is held and conflicts with everything", (sql) => {
  expect(readStatement(sql)).toMatchObject({ kind: "write", touchesAll: true });
});

test.each([
  "select pg_catalog.version()",
  "select 1 from dual",
  "set statement_timeout = 100",
  "select b.oid, b.typarray from pg_catalog.pg_type a left join pg_catalog.pg_type b on b.oid = a.typelem group by b.oid, b.typarray",
  `select attname, format_type(atttypid, atttypmod), pg_get_expr(adbin, adrelid), col_description(attrelid, attnum)
   from pg_attribute left join pg_attrdef on attrelid = adrelid where attrelid = 'keys'::regclass`,
  `select typname from pg_catalog.pg_type left join (select nspname from pg_namespace join (select (current_schemas(false))[s.r] as nspname
   from generate_series(1, array_upper(current_schemas(false), 1)) as s(r)) r using (nspname)) sp on true order by sp.r, oid`,
  `with recursive tree(oid, depth) as (select oid, 0 from pg_catalog.pg_type union all
   select t.oid, depth + 1 from (select * from pg_catalog.pg_type) t, tree) select distinct * from tree`,
  "select column_name, if(is_nullable = 'YES', 1, 0) from information_schema.columns where table_schema = database()",
])("what drivers ask about the server is not a step: %s", (sql) => {
  expect(readStatement(sql).kind).toBe("none");
});
