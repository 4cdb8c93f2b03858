import { expect, test } from "vitest";
import { reportOnRecord } from "../dev/testing/reports-on-record.ts";
import { reportOfRoutes } from "../dev/testing/route-sketch.ts";
import { comparedWith, knownFileOf } from "./known.ts";
import { updatedKnown } from "./updated-known.ts";
import { withoutFixed } from "./without-fixed.ts";

const report = reportOfRoutes(["POST /orders", "POST /refunds"].map((route) => ({ route, rows: 2 })));
const ofRefunds = report.invariants
  .flatMap(({ violations }) => violations)
  .filter(({ route }) => route?.name === "POST /refunds");

test.each([
  ["a new file", undefined],
  ["a file that had accepted it", knownFileOf([report])],
])("a fixed failure is new when it returns, and an open one is known, in %s", (_, saved) => {
  const { file } = updatedKnown(saved, [withoutFixed(report, ofRefunds)]);
  expect(comparedWith(report, [file]).new.map(({ operation }) => operation)).toEqual(["POST /refunds"]);
});

test("the scenarios of a fixed failure of operations leave no entry", () => {
  const failed = reportOnRecord("fail");
  const all = failed.invariants.flatMap(({ violations }) => violations);
  expect(knownFileOf([withoutFixed(failed, all)]).failures).toEqual([]);
});
