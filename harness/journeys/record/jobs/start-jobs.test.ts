import { expect, test } from "vitest";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { mayFindDueRows } from "./start-jobs.ts";

const FACTS = {
  own: new Set(["orders", "users", "counters", "coupons", "migrations", "job"]),
  written: new Set(["orders", "users", "counters"]),
  timed: () => new Set(["orders", "users"]),
  seeded: new Set(["users", "migrations"]),
};

test.each([
  "select id from orders where created_at < now()",
  "delete from coupons where ends_at <= $1",
  "select * from orders where status = 'new'",
  "update counters set owner = null",
  "insert into users (id) select id from orders where due_at < now()",
])("`%s` at a start is worth a further start", (sql) => {
  expect(mayFindDueRows(readStatement(sql), FACTS)).toBe(true);
});

test.each([
  "select name from migrations order by id",
  "select id from users where email = $1",
  "insert into users (email) values ($1) on conflict do nothing",
  "select * from counters",
  "select * from coupons where code <> $1",
  "select attname from pg_attribute where attnum > 0",
  "delete from pgboss.job where keep_until < now()",
])("`%s` at a start costs no further start", (sql) => {
  expect(mayFindDueRows(readStatement(sql), FACTS)).toBe(false);
});
