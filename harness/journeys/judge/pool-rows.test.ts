import { expect, test } from "vitest";
import { reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { NO_EVIDENCE } from "../../model/run/role-evidence.ts";
import type { StateChange } from "../../model/run/state-changes.ts";

const POOLS = { coupons: ["sales.code"] };

function sale(row: string, cents = "1250"): readonly StateChange[] {
  return [
    { place: "coupons", kind: "update", row, cells: { sold: "true" }, was: { sold: "false" } },
    { place: "sales", kind: "insert", cells: { code: `[gift ${row}]`, cents } },
  ];
}

test.each([
  ["another free row", POOLS, sale("2"), "pass"],
  ["another row of a table that is no pool", {}, sale("2"), "fail"],
  ["another free row and another amount", POOLS, sale("2", "2500"), "fail"],
  ["two rows", POOLS, [...sale("2"), ...sale("3")], "fail"],
  ["the same row with another row's code", POOLS, [...sale("1").slice(0, 1), ...sale("2").slice(1)], "fail"],
])("a race that takes %s", (_, rowPools, actual, verdict) => {
  const sketch = {
    route: "POST /coupons",
    evidence: { ...NO_EVIDENCE, rowPools },
    changes: { once: sale("1"), actual },
  };
  expect(reportOfRoutes([{ ...sketch, trial: { kind: "interleaving" } }]).verdict).toBe(verdict);
});
