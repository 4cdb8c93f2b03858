import { expect, test } from "vitest";
import { comparesAny } from "./play-rules.ts";

test.each([
  ['select id from orders o where o."paidAt" < o.placed_at', "orders.paidAt", true],
  ["select id from jobs where (data->>'until')::timestamptz < now()", "jobs.data/until", true],
  ["select id from orders where paid_at IS NOT NULL and total = 0", "orders.paid_at", false],
  ["select id from orders where prepaid_at > now()", "orders.paid_at", false],
])("whether `%s` depends on the age of %s: %s", (sql, site, expected) => {
  expect(comparesAny(sql, [site])).toBe(expected);
});
