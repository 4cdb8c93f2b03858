import { expect, test } from "vitest";
import { pairsOf, unpairedWith } from "./scheduled-pairs.ts";

const jobs = (names: string, path: string) => [...names].map((name) => ({ name, setup: { item: { path } } }));

test("operations with one setup overlap, and the others are named", () => {
  const pairs = pairsOf([...jobs("ab", "/events"), ...jobs("c", "/orders")], true);
  expect(pairs.flatMap(({ one, other, obstacle }) => (obstacle ? [] : one.name + other.name))).toEqual(["ab"]);
  expect(unpairedWith("a", pairs)).toEqual([expect.stringMatching(/^a was not overlapped with c.*same `setup`/)]);
});

test("only a quick run leaves out pairs, and it names them", () => {
  const leftOut = (isQuick: boolean) => unpairedWith("b", pairsOf(jobs("abcd", "/events"), isQuick));
  expect(leftOut(true)).toEqual([expect.stringMatching(/^b was not overlapped with c, d.*--quick/)]);
  expect(leftOut(false)).toEqual([]);
});
