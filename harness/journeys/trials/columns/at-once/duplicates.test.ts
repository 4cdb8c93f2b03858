import { expect, test } from "vitest";
import { sketchedHandler } from "../../../../dev/testing/handler-sketch.ts";
import { membersIn } from "../../../../model/run/trial-steps.ts";
import { burstsOf, racesByChance } from "./duplicates.ts";

test.each([
  ["a write that no proxy sees", "call bank", "insert", true],
  ["a write through a proxy", "insert orders, commit orders", "insert", false],
  ["only a call", "call bank", "call", false],
] as const)("a race shows only by chance after %s", (_, steps, kind, expected) => {
  expect(racesByChance(sketchedHandler(steps), [{ place: "orders", kind, cells: {} }])).toBe(expected);
});

test.each([
  ["call bank", true, 6],
  ["call bank", false, 2],
  ["insert orders, commit orders", true, 2],
])("after %s, with a promise: %s, the largest burst has %i copies", (steps, isOnce, copies) => {
  const bursts = burstsOf(sketchedHandler(steps), [{ place: "orders", kind: "insert", cells: {} }], isOnce);
  expect(Math.max(...bursts.map((one) => one.steps.flatMap(membersIn).length))).toBe(copies);
});
