import { expect, test } from "vitest";
import { contextFor, poorerTargets } from "../dev/testing/plan-contexts.ts";
import { failing } from "./fault-cells.ts";
import { faultsAt } from "./fault-grid.ts";

test("after the faults, clients retry until they get a final response", () => {
  const scenario = faultsAt({ id: "tried", phases: ["claimed"], when: "in a test", cells: [failing] });
  const steps = scenario.plan(contextFor(poorerTargets.oneEndpoint, scenario));
  const operation = "create-order claimed: the handler fails";
  // For two seconds after a fault a server error is excused. A client that asked only once would take it for its
  // response.
  expect(Array.isArray(steps) && steps.slice(-2)).toMatchObject([
    { do: "persist", attempts: [{ operation }, { operation: `${operation}, twin` }] },
    { do: "observe" },
  ]);
});
