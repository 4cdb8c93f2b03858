import { expect, test } from "vitest";
import { contextFor, richTarget } from "../../dev/testing/plan-contexts.ts";
import { planOf } from "../../operations/run/run-plan.ts";
import { loadScenarios } from "../scenarios.ts";
import { ViolationWatch } from "./early-stop.ts";
import { ExploreBudget } from "./explore-budget.ts";

function readyAfter(startMs: number, budgetMs: number, isChosen: boolean) {
  const clock = { now: 500 };
  const budget = new ExploreBudget(budgetMs, isChosen, () => clock.now);
  clock.now = startMs;
  clock.now = Math.max(startMs, budget.searchEndsAt());
  return { searchMs: clock.now - startMs, notes: budget.notes, hasTimeForRepeats: budget.hasTimeForRepeats };
}

test("a target that starts quickly has time for interleavings and for repeats", () => {
  expect(readyAfter(3_000, 20_000, false)).toEqual({ searchMs: 14_500, notes: [], hasTimeForRepeats: true });
});

test("without --budget, a target that starts slowly still gets interleavings", () => {
  const notes = [
    "the service was ready after 30 s, so the interleavings got 10 s from then on, or more to finish those with one switch",
  ];
  expect(readyAfter(30_000, 20_000, false)).toMatchObject({ searchMs: 10_000, notes });
});

test("a budget that the user chose holds, and the note names one that is enough", () => {
  expect(readyAfter(30_000, 20_000, true)).toMatchObject({
    searchMs: 0,
    notes: [expect.stringContaining("--budget 80s")],
  });
});

test("the service is not started again for repeats if that would exceed the budget", () => {
  expect(readyAfter(30_000, 60_000, true)).toMatchObject({ searchMs: 27_500, hasTimeForRepeats: false });
});

test("without time, the floor is lacking and names its budget, and other interleavings are only left out", async () => {
  const clock = { now: 500 };
  const budget = new ExploreBudget(20_000, true, () => clock.now);
  clock.now = 30_000;
  const scenarios = await loadScenarios(["orders-of-equal-requests", "orders-of-two-callers"]);
  const watch = new ViolationWatch(() => Infinity);
  expect(scenarios.map((one) => budget.limit(one, watch).plan(contextFor(richTarget, one)))).toEqual([
    { lacking: expect.stringContaining("--budget 80s") },
    { skip: expect.any(String), kind: "no-time" },
  ]);
});

test.each([
  [true, "no-time"],
  [false, "no-work"],
])(
  "without time, a fault in a job is skipped for that reason only if there is a sign of a job: %s",
  async (hasSign, kind) => {
    const budget = new ExploreBudget(20_000, true, () => 30_000);
    const plans = (await loadScenarios(["work-killed"])).map((one) => {
      const context = contextFor(richTarget, one);
      const [{ work: _, ...first }] = context.endpoints;
      return planOf(budget.ifTimeIsLeft(one, hasSign), { ...context, endpoints: [first] });
    });
    expect(plans).toMatchObject([{ kind }]);
  },
);
