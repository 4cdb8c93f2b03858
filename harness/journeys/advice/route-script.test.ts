import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { row } from "../../dev/testing/trial-sketch.ts";
import type { TrialScript } from "../../model/run/script-plan.ts";
import { findingsOf } from "../../report/reporters/findings.ts";
import { queriesOf } from "./harm-query.ts";

const SCRIPT: TrialScript = {
  secrets: [],
  keys: {},
  names: {},
  setup: [],
  requests: [{ method: "POST", path: "/orders", headers: {} }],
  steps: [[0, 0]],
  reads: [],
  members: ["POST /orders"],
  readTables: [],
  firstBody: "",
  distinctFields: [],
};

function scriptOf(sketch: Partial<RouteSketch>) {
  const route = { route: "POST /orders", rows: 2, trial: { kind: "at-once", script: SCRIPT }, ...sketch } as const;
  return findingsOf(reportOfRoutes([route]))[0]?.script;
}

test("a script that the run has not tried is not offered", () => {
  expect(scriptOf({})).toEqual({ whyNot: expect.stringContaining("none was tried") });
});

test("a harm that only a provider sees has no script", () => {
  const call = { kind: "call", place: "POST /refunds at bank", cells: { "body/amount": "50" } } as const;
  expect(scriptOf({ changes: { once: [call], actual: [call, { ...call }] } })?.whyNot).toContain("only the provider");
});

test.each([
  ["shop.order", "total", "2", "1", ['select coalesce(sum("total"), 0) from "shop"."order"']],
  ["orders", "paid_at", null, "<today>", ['select count("paid_at") from "orders"']],
  ["orders", "state", "open", "[a hash]", [`select count(*) from "orders" where "state" = 'open'`]],
  ["orders", "state", "a' or '", "b\\", []],
  ["orders", "data/total", "2", "1", []],
  ['a"; drop table b', "total", "2", "1", []],
  ["redis:cart:*", "value", "2", "1", []],
])("the queries for %s.%s with the values %s and %s are plain and safe", (place, column, actual, expected, queries) => {
  expect(queriesOf({ change: row(place, {}), side: "other", column, actual, expected })).toEqual(queries);
});
