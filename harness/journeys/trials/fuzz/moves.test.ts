import fc from "fast-check";
import { expect, test } from "vitest";
import { arbitraryMoves, type Move } from "./moves.ts";

test("a failure that needs two errors shrinks to those two, and they keep their points", () => {
  const moves = (["pause", "error", "kill", "error"] as const).map(
    (does, choice): Move => ({ does, choice, isLater: true }),
  );
  const property = fc.property(
    arbitraryMoves,
    (some) => some.filter(({ does, choice }) => does === "error" && choice % 2).length < 2,
  );
  expect(fc.check(property, { examples: [[moves]], numRuns: 1 }).counterexample?.[0]).toEqual([
    { does: "error", choice: 1, isLater: false },
    { does: "error", choice: 3, isLater: false },
  ]);
});
