import { expect, test } from "vitest";
import { lineFinder } from "./searched-lines.ts";

const READ = "select id from orders where key = $1";

test.each([
  ["a raw string of Go", READ, "db.Query(`\n\tSELECT id FROM orders\n\tWHERE key=$1`)", 2],
  ["joined strings of Java", READ, '\nquery("select id " +\n  "from orders where key = :key")', 2],
  ["a file of queries", READ, "-- name: Get :one\nSELECT id FROM orders WHERE key = @key;", 2],
  [
    "an omitted list and a literal",
    "select … from jobs where state = ?",
    `q("select a, b from jobs where state = 'new'")`,
    1,
  ],
  [
    "the condition of a query builder",
    "update items set n=n - $1 where sku = $2 and n >= $3",
    'Where("sku = ? AND n >= ?")',
    1,
  ],
  ["a single comparison", READ, 'Where("key = ?")', undefined],
  ["a call beside a route with its path", "POST /mails", 'r.Post("/mails", h)\npost(base+"/mails")', 2],
  ["two places", READ, `a("${READ}")\nb("${READ}")`, undefined],
  ["a comment", READ, `// a("${READ}")`, undefined],
  ["a longer statement", READ, `a("${READ} for update")\nb("${READ}" + " limit 1")`, undefined],
  ["the parts of two statements", "select … from jobs", 'a("select 1")\nb("delete from jobs")', undefined],
])("the search for a statement copes with %s", (_, statement, text, line) => {
  expect(lineFinder([{ path: "main.go", text }])(statement)?.line).toBe(line);
});
