import { expect, test } from "vitest";
import { partsAt } from "../../api/target/target-parts.ts";
import { endsWithCost } from "./cost-line.ts";

const [{ source }] = await partsAt("reference");
const PASS = { result: "pass" } as const;

test("only a whole, passing run of the reference measures the cost of a key", () => {
  expect(endsWithCost(source, PASS, {})).toBe(true);
  expect(endsWithCost({ kind: "file", path: "target.yaml" }, PASS, {})).toBe(false);
  expect(endsWithCost(source, { result: "fail" }, {})).toBe(false);
  expect(endsWithCost(source, { ...PASS, error: new Error("the disk is full") }, {})).toBe(false);
});

test.each([{ quick: true }, { json: true }, { only: ["missing-key"] }, { route: ["/orders"] }, { budgetMs: 60_000 }])(
  "a run with %j measures no cost",
  (choices) => expect(endsWithCost(source, PASS, choices)).toBe(false),
);
