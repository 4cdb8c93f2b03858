import { expect, test } from "vitest";
import { reportOfRoutes } from "../../../dev/testing/route-sketch.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import type { Row } from "../../../model/run/store-state.ts";

const DEBIT: StateChange = { place: "a", kind: "update", row: "1", cells: { b: "750" }, was: { b: "2000" } };
const row = (cells: Row): StateChange => ({ place: "spur", kind: "insert", cells });

test.each([
  ["another word than the first row", { what: "booked" }, { what: "known" }, ["spur"], "inconclusive"],
  ["the method of the request", { what: "POST" }, { what: "POST" }, ["spur"], "inconclusive"],
  ["the values of the first row", { what: "parcel" }, { what: "parcel" }, ["spur"], "fail"],
  ["another word, in a table that the service reads", { what: "booked" }, { what: "known" }, [], "fail"],
  ["another word and an amount", { what: "a", amount: "1250" }, { what: "b", amount: "1250" }, ["spur"], "fail"],
])("a replay adds a row with %s", (_, first, second, unread, verdict) => {
  const once = [DEBIT, row(first)];
  const twice = [...once, row(second)];
  const report = reportOfRoutes([{ route: "POST /visits", unread, changes: { once, twice, actual: twice } }]);
  expect(report.verdict).toBe(verdict);
});
