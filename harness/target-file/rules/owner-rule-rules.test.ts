import { expect, test } from "vitest";
import { mistakesIn, targetText } from "../../dev/testing/target-text.ts";
import { onlyTableOf, statementOf } from "../../model/target/rule-sql.ts";

const mistakesOf = (rules: string) => mistakesIn(targetText({ rest: `rules:${rules}` }));

test.each([
  ["\n  - select 1", /^9:3: rules: .*expected a map from names to queries/],
  ["\n  a: ''", /^9:6: rules\.a: found no SQL/],
  ["\n  a: -- later", /^9:6: rules\.a: found no SQL/],
  ["\n  a: delete from t", /^9:6: rules\.a: .*A rule only reads/],
  ["\n  a: select 1; drop table t", /^9:6: rules\.a: found several statements/],
  ["\n  a: select 1 from t where note = '${operation}'", /^9:6: rules\.a: found \$\{operation\}, expected SQL without/],
  ["\n  a: { sql: select 1, on: postgress }", /^9:27: rules\.a\.on: .*expected postgres or mysql/],
  ["\n  a: { sql: select 1, on: mysql }", /^9:27: rules\.a\.on: .*expected \$\{mysql\} in start\.env/],
  ["\n  sql: select 1", /^9:3: rules\.sql: .*expected it under a name/],
  ["\n  a: { sql: select id, balance from t }", /^9:3: rules\.a: .*expected the query in quotes/],
  ["\n  a: >\n    select id from t where a < 0 -- why\n    or b < 0", /^9:6: rules\.a: .*expected `\|` before/],
  ["\n  a: select id from t where a < 0 -- why\n    or b < 0", /^9:6: rules\.a: .*expected `\|` before/],
])("the mistake in rules:%j is named with its line and its fix", async (rules, expected) => {
  expect((await mistakesOf(rules))[0]).toMatch(expected);
});

test.each([
  "\n  a: select 1 where false;",
  "\n  a: |\n    -- first; of all\n    select id -- it's ${here}\n    from t; /* done */",
  "\n  a: >\n    select id\n    from t -- why",
  "\n  a: select 1 from t where note = '$${operation};'",
  "\n  Kein Überzug: { sql: 'with t as (select 1) select * from t', on: [postgres] }",
])("rules:%j is accepted", async (rules) => {
  expect(await mistakesOf(rules)).toEqual([]);
});

test.each([
  ["select ';' ; -- end", "select ';' "],
  ["select $a$;$a$, data #>> '{a}';", "select $a$;$a$, data #>> '{a}'"],
  ["select 'a\\';", "select 'a\\'"],
  ["# MySQL's\nselect 'it\\'s; so'; # end", "# MySQL's\nselect 'it\\'s; so'"],
])("the statement of %j ends at its own semicolon", (text, sql) => {
  expect(statementOf(text)).toMatchObject({ sql, isQuery: true, isAlone: true });
});

test("only a query of one table says what its column `id` names", () => {
  expect(onlyTableOf('select id from bank."accounts" -- from here')).toBe("accounts");
  expect(onlyTableOf("select a.id from accounts a join entries e on true")).toBeUndefined();
});
