import { expect, test } from "vitest";
import type { Speed } from "../../../model/run/load.ts";
import { type FixedLoad, fittedLoad } from "./fitted-load.ts";
import { sizingOf } from "./sizing.ts";

function loadAt(ms: number, speed: Partial<Speed> = {}, fixed: FixedLoad = {}) {
  const usual = { seed: 1, rounds: 50, samples: 5, concurrency: 50 };
  const measured = { latencyMs: ms, costMs: ms, setupMs: 0, slowdown: 1, ...speed };
  return fittedLoad(measured, sizingOf(measured).name, usual, fixed);
}

test("a fast target keeps the usual load", () => {
  expect(loadAt(5)).toEqual({ size: {}, timeoutMs: 10_000 });
});

test("a handler that only waits keeps the usual load", () => {
  expect(loadAt(400, { costMs: 2 }).size).toEqual({});
});

test("on a busy machine a fast target keeps its races, and gets more time and a smaller crowd", () => {
  expect(loadAt(60, { slowdown: 10 })).toEqual({ size: { crowdMax: 25 }, timeoutMs: 16_000 });
});

test("a slow target gets the same sizes on an idle and on a busy machine", () => {
  const size = { rounds: 5, samples: 3, concurrency: 4, inFlightMax: 4, share: 0.1 };
  expect(loadAt(200)).toEqual({ size, timeoutMs: 16_000 });
  expect(loadAt(1_000, { slowdown: 5 })).toEqual({ size, timeoutMs: 76_000 });
});

test("a costly setup makes a run smaller", () => {
  expect(loadAt(5, { setupMs: 900 }).size.share).toBe(0.1);
});

test("flags win over the measurement", () => {
  expect(loadAt(200, {}, { rounds: 30, concurrency: 20, timeoutMs: 500 })).toMatchObject({
    size: { rounds: 30, concurrency: 20, inFlightMax: 20 },
    timeoutMs: 500,
  });
});
