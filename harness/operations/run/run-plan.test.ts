import { expect, test } from "vitest";
import { loadScenarios } from "../../api/scenarios.ts";
import { contextFor, richTarget, smallTarget } from "../../dev/testing/plan-contexts.ts";
import { allSteps } from "../../model/run/recipe.ts";
import type { Plan, Step } from "../../model/run/scenario.ts";
import { faultsIn, planOf } from "./run-plan.ts";

const LIMIT = 4;

const stepsOf = (plan: Plan): readonly Step[] => (Array.isArray(plan) ? plan : []);
const faultKinds = (steps: readonly Step[]) => faultsIn(steps).map(({ fault, at }) => `${fault} ${at?.phase}`);

function mostAtOnce(steps: readonly Step[]): number {
  return Math.max(
    0,
    ...allSteps(steps).map((step) => ("attempts" in step && step.do !== "send" ? step.attempts.length : 0)),
  );
}

test.each(await loadScenarios())("under a small load, $id keeps the limit and every kind of fault", (scenario) => {
  for (const facts of [richTarget, smallTarget]) {
    const usual = stepsOf(planOf(scenario, contextFor(facts, scenario)));
    const small = stepsOf(planOf(scenario, contextFor({ ...facts, inFlightMax: LIMIT, share: 0.1 }, scenario)));
    expect(mostAtOnce(small)).toBeLessThanOrEqual(LIMIT);
    expect(faultKinds(small)).toEqual(expect.arrayContaining(faultKinds(usual)));
  }
});
