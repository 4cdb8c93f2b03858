import { expect, test } from "vitest";
import { isAlwaysRight, referenceCount, targetCount } from "./catch-count.ts";

const DECLARED = { id: "broken", declared: ["replay-is-identical", "at-most-one-effect"] };
const POSSIBLE = ["original-survives-rejection"];
const ran = (seed: number, violated: readonly string[]) =>
  ({
    ...DECLARED,
    possible: POSSIBLE,
    seed,
    violated,
    verdict: violated.length > 0 ? "fail" : "pass",
    reasons: [],
  }) as const;

test("a target is only caught with a seed that shows exactly what it declares", () => {
  const count = targetCount(DECLARED, [
    ran(1, DECLARED.declared),
    ran(2, ["at-most-one-effect"]),
    ran(3, [...DECLARED.declared, "replay-is-marked"]),
    ran(4, []),
    ran(5, [...DECLARED.declared, ...POSSIBLE]),
  ]);
  expect(count).toEqual({
    ...DECLARED,
    caught: 2,
    runs: 5,
    missed: [
      { invariant: "replay-is-identical", seeds: [2, 4] },
      { invariant: "at-most-one-effect", seeds: [4] },
    ],
    undeclared: [{ invariant: "replay-is-marked", seeds: [3] }],
  });
  expect(isAlwaysRight({ targets: [count], reference: null })).toBe(false);
  expect(isAlwaysRight({ targets: [targetCount(DECLARED, [ran(1, DECLARED.declared)])], reference: null })).toBe(true);
});

test("a reference that did not pass with each seed makes the count fail, with the reason", () => {
  const undecided = { ...ran(2, []), verdict: "inconclusive", reasons: ["a fault missed"] } as const;
  const reference = referenceCount([ran(1, []), undecided, ran(3, ["replay-is-marked"])]);
  expect(reference).toEqual({
    passed: 1,
    runs: 3,
    violated: [{ invariant: "replay-is-marked", seeds: [3] }],
    undecided: [{ seed: 2, reasons: ["a fault missed"] }],
  });
  expect(isAlwaysRight({ targets: [], reference })).toBe(false);
});
