import { expect, test } from "vitest";
import { effectsFact } from "./executions.ts";
import type { Incident } from "./incident.ts";

const factOf = (effects: Incident["effects"]) =>
  effectsFact({ effects, violation: { message: "2 effects of operation A" } } as Incident);

test("an unknown number of effects is not shown as none", () => {
  expect(factOf([])).toBe("The operation has no effects.");
  expect(factOf(null)).toBe("2 effects of operation A.");
});
