import { expect, test } from "vitest";
import { partsAt } from "../../api/target/target-parts.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { environmentNames } from "./environment-names.ts";

const [{ target }] = await partsAt("reference");
const SIZE = { seed: 1, rounds: 1, samples: 1, concurrency: 2 };
const scenarios = [..."abcdefgh"].map(
  (id): Scenario => ({ id, title: id, requirement: "", exercises: [], faulty: true, plan: () => [] }),
);

test("a full run may add two spare environments, and a quick run one", () => {
  expect(environmentNames(target, scenarios, SIZE).spare?.names).toEqual(["faulty-4", "faulty-5"]);
  expect(environmentNames(target, scenarios, { ...SIZE, takesTurns: true }).spare?.names).toEqual(["faulty-3"]);
});

test("a server of the user gets no spare environment", () => {
  const database = { kind: "url", url: "postgres://127.0.0.1/unused" } as const;
  expect(environmentNames(target, scenarios, SIZE, { database }).spare).toBeUndefined();
});
