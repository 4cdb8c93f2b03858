import { expect, test } from "vitest";
import { group, played, row, set } from "../../dev/testing/trial-sketch.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { assess, levelOf } from "./assessment.ts";

const booked = (cents: number) => set("balance", "0", String(cents));

/** A is the batch [a, b], B is [b, c], and C is [c]. */
function overlap(told: string, changes: readonly StateChange[]) {
  const route = group({ A200: [booked(200)], "A200 C200": [booked(300)] });
  const end = { expects: [["A", "C"], ["A"]], batch: { trial: "overlap", places: ["wallets"], varying: {} } };
  const assessment = assess(route, played(told, changes, { kind: "repeat" }, end));
  return assessment && (assessment.response?.actual ?? levelOf(assessment));
}

test("a shared item books once, whatever the record of the delivery says", () => {
  expect(overlap("A200 B200", [booked(300), row("uploads", { duplicates: "1" })])).toBe("right");
  expect(overlap("A200 B200", [booked(400)])).toBe("an item that two batches share took effect again");
});

test("only a refused batch may leave out its new item", () => {
  expect(overlap("A200 B409", [booked(200)])).toBe("right");
  expect(overlap("A200 B409", [booked(300)])).toBe("right");
  expect(overlap("A200 B200", [booked(200)])).toBe("a batch with a known item lost the work of its new item");
});
