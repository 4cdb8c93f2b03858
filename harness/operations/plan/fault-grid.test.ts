import { expect, test } from "vitest";
import { contextFor, poorerTargets } from "../../dev/testing/plan-contexts.ts";
import { failing } from "./fault-cells.ts";
import { faultsAt } from "./fault-grid.ts";

test("after the faults, clients retry until they get a final response", () => {
  const scenario = faultsAt({ id: "tried", phases: ["claimed"], when: "in a test", cells: [failing] });
  const steps = scenario.plan(contextFor(poorerTargets.oneEndpoint, scenario));
  const operation = "create-order claimed: the handler fails";
  // The clients must keep retrying, because server errors are excused for two seconds after a fault. A single retry
  // could end with such an error.
  expect(Array.isArray(steps) && steps.slice(-2)).toMatchObject([
    { do: "persist", attempts: [{ operation }, { operation: `${operation}, twin` }] },
    { do: "observe" },
  ]);
});
