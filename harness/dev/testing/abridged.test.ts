import { expect, test } from "vitest";
import { abridged } from "./abridged.ts";

test("equal neighbours are counted", () => {
  expect(abridged(["a", "a", "b", "a"])).toEqual(["2× a", "b", "a"]);
});

test("of texts that only count up the first and the last are shown", () => {
  expect(abridged(["a1", "a2", "a3", "a4", "b"])).toEqual(["a1 … a4", "b"]);
  expect(abridged(["k1 (5 ms)", "k2 (10 ms)", "k3 (15 ms)"])).toEqual(["k1 (5 ms) … k3 (15 ms)"]);
});

test("of texts that take turns each is shown once, and then the last of all", () => {
  expect(abridged(["a1", "b2", "a3", "b4", "a5", "b6"])).toEqual(["a1", "b2", "…", "b6"]);
});

test("texts between which something could be missing are all shown", () => {
  for (const texts of [
    ["a1", "a3", "a5"],
    ["a1", "a2"],
    ["a1", "a2", "a4"],
    ["a", "b", "a", "b", "a", "b"],
  ]) {
    expect(abridged(texts)).toEqual(texts);
  }
});
