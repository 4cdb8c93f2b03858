import { expect, test } from "vitest";
import { callsBetween, callsOfOne } from "./calls.ts";

test("only what was called since the start counts", () => {
  expect(callsBetween({ a: 1, b: 5 }, { a: 3, b: 5, c: 1 })).toEqual({ a: 2, c: 1 });
});

test("a statement counts as often as in the request that has the fewest of it", () => {
  expect(
    callsOfOne([
      { a: 1, b: 2 },
      { a: 1, b: 2, clean: 3 },
      { a: 2, b: 2 },
    ]),
  ).toBe(3);
  expect(callsOfOne([])).toBe(0);
});

test("a poll that falls into every request is not a cost of the request", () => {
  const requests = [
    { begin: 2, insert: 1, poll: 1 },
    { begin: 2, insert: 1, poll: 1 },
  ];
  expect(callsOfOne(requests)).toBe(4);
  expect(callsOfOne(requests, { begin: 0.9, poll: 0.9 })).toBe(2);
  expect(callsOfOne([{ begin: 1 }, { begin: 1 }], { begin: 0.4 })).toBe(1);
});
