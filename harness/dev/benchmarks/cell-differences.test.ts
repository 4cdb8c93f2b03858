import { expect, test } from "vitest";
import type { CellState } from "../../model/run/scorecard.ts";
import { cellDifferences, cellsOf } from "./cell-differences.ts";

function scorecard(retries: Record<string, CellState>) {
  const routes = Object.entries(retries).map(([route, state]) => ({
    route,
    result: "fail" as const,
    operations: [],
    cells: [{ situation: "retry" as const, state, trials: [] }],
  }));
  return cellsOf({ verdict: "fail", scenarios: [], routes });
}

test("a changed, a lost, and a new cell differ, but the order of routes does not", () => {
  const before = scorecard({ same: "fail", changed: "pass", lost: "pass" });
  expect(cellDifferences(before, scorecard({ added: "pass", changed: "limit", same: "fail" }))).toEqual([
    "changed, retry: pass -> limit",
    "lost, retry: pass -> absent",
    "added, retry: absent -> pass",
  ]);
});
