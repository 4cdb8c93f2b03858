import { expect, test } from "vitest";
import type { Tally } from "../run/tally.ts";
import { harmsOf, type Told, WEIGHTS } from "./harm.ts";

function tally(count: number, isProof = true): Tally {
  return { source: "table", site: "orders", least: count, most: count, isProof, isMain: true };
}

function worstOf(told: Told, tallies: readonly Tally[]) {
  return harmsOf({ told, must: told.startsWith("success") ? 1 : 0, may: 1, accepted: 0, tallies })[0] ?? "fine";
}

/** The counts of an operation's two writes: no effect, a partial effect, one effect, and a duplicate. */
const WORLDS = [
  [0, 0],
  [1, 0],
  [1, 1],
  [1, 2],
];

test.each<[Told, readonly string[]]>([
  ["success", ["lost", "lost", "fine", "twice"]],
  ["success-and-refusal", ["lost", "lost", "wrong-answer", "twice"]],
  ["refusal", ["fine", "fails-for-good", "wrong-answer", "twice"]],
  ["refusal-after-failure", ["fails-for-good", "fails-for-good", "wrong-answer", "twice"]],
  ["rejection", ["fine", "wrong-answer", "wrong-answer", "twice"]],
  ["open", ["fine", "fine", "fine", "twice"]],
])("after %s, no effect, a part, one, and two are %j", (told, harms) => {
  expect(
    WORLDS.map((counts) =>
      worstOf(
        told,
        counts.map((count) => tally(count)),
      ),
    ),
  ).toEqual(harms);
});

test("a count without proof, or a range that allows one execution, is no harm", () => {
  expect(worstOf("success", [tally(1), tally(2, false), tally(0, false)])).toBe("fine");
  expect(worstOf("success", [{ ...tally(0), most: Infinity }])).toBe("fine");
});

test("a state with a surplus is a duplicate, one that lacks something is a loss, and an awaited one is neither", () => {
  const states = [WEIGHTS.equal, WEIGHTS.surplus, WEIGHTS.lacking, WEIGHTS.awaited];
  expect(states.map((one) => worstOf("success", [{ ...tally(1), ...one }]))).toEqual(["fine", "twice", "lost", "fine"]);
});

test("a refusal beside a success is wrong, unless the effect is known to be missing", () => {
  const harms = (...tallies: Tally[]) =>
    harmsOf({ told: "success-and-refusal", must: 1, may: 1, accepted: 0, tallies });
  expect(harms()).toEqual(["wrong-answer"]);
  expect(harms(tally(1), tally(0))).toEqual(["lost", "wrong-answer"]);
  expect(harms(tally(0))).toEqual(["lost"]);
});

test("without a count, a refusal after a failure is not called untrue", () => {
  expect(worstOf("refusal-after-failure", [])).toBe("fails-for-good");
});
