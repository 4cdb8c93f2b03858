import { expect, test } from "vitest";
import { sketchedHandler } from "../../../../dev/testing/handler-sketch.ts";
import { racesByChance } from "./duplicates.ts";

test.each([
  ["a write that no proxy sees", "call bank", "insert", true],
  ["a write through a proxy", "insert orders, commit orders", "insert", false],
  ["only a call", "call bank", "call", false],
] as const)("a race shows only by chance after %s", (_, steps, kind, expected) => {
  expect(racesByChance(sketchedHandler(steps), [{ place: "orders", kind, cells: {} }])).toBe(expected);
});
