import { expect, test } from "vitest";
import { confirmedWrites } from "./blind-spots.ts";

const TRANSFERS = { store: "postgres", place: "transfers" };
const CLAIMS = { store: "postgres", place: "claims" };

test("an unseen write that one of two plays misses counts if a third play shows it", async () => {
  expect(await confirmedWrites([], [TRANSFERS], async () => [TRANSFERS])).toEqual([TRANSFERS]);
  expect(await confirmedWrites([TRANSFERS], [], async () => [TRANSFERS])).toEqual([TRANSFERS]);
});

test("an unseen write of only one play in three does not count", async () => {
  expect(await confirmedWrites([TRANSFERS], [], async () => [CLAIMS])).toEqual([]);
});

test("two plays with the same unseen writes need no third", async () => {
  const thirdPlay = () => Promise.reject(new Error("a third play was started"));
  expect(await confirmedWrites([CLAIMS], [CLAIMS], thirdPlay)).toEqual([CLAIMS]);
  expect(await confirmedWrites([], [], thirdPlay)).toEqual([]);
});
