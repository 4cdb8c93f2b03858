import { expect, test } from "vitest";
import { reportOf } from "../../api/reports/run-report.ts";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import type { Limit } from "../../model/target/harm.ts";
import { invariants } from "../judge/invariants/list.ts";
import { judge } from "../judge/judge.ts";
import { columnOf } from "./matrix-column.ts";

const duplicates = () => new HistorySketch().attempt({}, 0, 20).attempt({}, 10, 30);
const once = () => duplicates().books([effect("op")]);
const twice = () => duplicates().books([effect("op"), effect("op")]);

function cellsOf(sketch: HistorySketch, change = (event: Event): Event => event) {
  const judgement = judge(historyOf(sketch.events().map(change)), invariants);
  return columnOf({ name: "shop", versions: {}, judgement, report: reportOf(judgement) }).cells;
}

test("a harm breaks its own row and that of its invariant", () => {
  const evidence = { page: "shop/report.html#at-most-one-effect.1", seenIn: { tested: 1 } };
  expect(cellsOf(twice())).toMatchObject({
    twice: { state: "broken", evidence },
    "at-most-one-effect": { state: "broken", evidence },
    lost: { state: "held" },
  });
});

test("a harm that the run could not see is not shown as absent", () => {
  expect(cellsOf(once())).toMatchObject({ twice: { state: "held" }, "wrong-answer": { state: "unchecked" } });
  expect(cellsOf(duplicates().withoutGroundTruth())).toMatchObject({ lost: { state: "unchecked" } });
});

test("a key that no client waited for does not show whether keys get stuck", () => {
  const left = new HistorySketch()
    .contract({ leaseMs: "undocumented" })
    .attempt({ persistent: true }, 0, 20)
    .attempt({ operation: "left", key: "left", persistent: true }, 30, 40, answer(409));
  expect(cellsOf(left)["stuck"]).toMatchObject({ state: "inconclusive" });
});

test("a documented harm is a limit, in its own situation only", () => {
  const documented = (when: Limit["when"]) => {
    const limits = [{ harm: "twice", when, says: "It can happen", source: "README" } as const];
    return cellsOf(twice(), (event) => (event.type === "run" ? { ...event, run: { ...event.run, limits } } : event));
  };
  expect(documented("concurrent")["twice"]).toMatchObject({
    state: "limit",
    evidence: { page: "shop/report.html#limits" },
  });
  expect(documented("after-crash")["twice"]).toMatchObject({ state: "broken" });
});

test("a violation that does not fail the run is advice", () => {
  const lowered = twice().contract({ levels: { "at-most-one-effect": "should" } });
  expect(cellsOf(lowered)["at-most-one-effect"]).toMatchObject({ state: "advice" });
});

test.each([once, twice])("a run whose environment failed neither clears nor accuses the service (%#)", (sketch) => {
  const cells = cellsOf(sketch(), (event) => (event.type === "ended" ? { ...event, ending: "failed" } : event));
  expect(cells["twice"]).toMatchObject({ state: "inconclusive" });
});
