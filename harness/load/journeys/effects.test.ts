import { expect, test } from "vitest";
import { row } from "../../dev/testing/trial-sketch.ts";
import { isEffect } from "./effects.ts";

test("a table that is named like a log is counted if its rows have an amount", () => {
  const counts = (cells: object) =>
    isEffect(
      { name: "therapy_sessions", kind: "rows", place: "therapy_sessions" },
      { file: {}, changes: [row("therapy_sessions", cells)], steps: [] },
    );
  expect([counts({ price: "40" }), counts({ user_id: "40" }), counts({ "reply/price": "40" })]).toEqual([
    true,
    false,
    false,
  ]);
});
