import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Limit } from "../../model/target/harm.ts";
import { invariants } from "./invariants/list.ts";
import { judge } from "./judge.ts";

const LIMIT: Limit = { harm: "twice", when: "after-eviction", says: "Keys may be evicted", source: "docs" };

/** An operation is completed, a fault hits the store, and a retry executes the operation again. */
function verdictAfter(fault: string | null, limits: readonly Limit[], faultScenario?: string) {
  const sketch = new HistorySketch().attempt({}, 0, 20, answer(201, { id: 1 }));
  if (fault !== null) sketch.fault(fault, {}, 30, 40);
  const events = sketch
    .attempt({}, 50, 70, answer(201, { id: 2 }))
    .books([effect("op", { id: "1" }), effect("op", { id: "2" })])
    .events()
    .map((event) => (event.type === "fault" && faultScenario ? { ...event, scenario: faultScenario } : event));
  const [scenario] = judge(
    historyOf(events.map((event) => (event.type === "run" ? { ...event, run: { ...event.run, limits } } : event))),
    invariants,
  ).scenarios;
  const checks = scenario?.checks ?? [];
  return {
    broken: checks.filter(({ verdict }) => verdict.result === "fail").map(({ invariant }) => invariant.id),
    limited: checks.flatMap(({ limited }) => limited).length,
  };
}

test("a documented harm covers what follows from it, when its fault fired between two attempts", () => {
  expect(verdictAfter("store-evicts", [])).toMatchObject({ broken: expect.arrayContaining(["replay-is-identical"]) });
  expect(verdictAfter("store-evicts", [LIMIT])).toEqual({ broken: [], limited: 1 });
});

test("a documented harm covers no other situation", () => {
  for (const fault of ["store-restarts", null]) {
    expect(verdictAfter(fault, [LIMIT])).toMatchObject({
      broken: expect.arrayContaining(["at-most-one-effect", "replay-is-identical"]),
      limited: 0,
    });
  }
});

test("a documented harm covers a late retry that met the eviction of another scenario", () => {
  expect(verdictAfter("store-evicts", [LIMIT], "later")).toEqual({ broken: [], limited: 1 });
  expect(verdictAfter("sessions-ended", [LIMIT], "later").limited).toBe(0);
});
