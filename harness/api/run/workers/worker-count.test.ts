import { expect, test } from "vitest";
import { usualWorkers } from "./worker-count.ts";

const GB = 1024 ** 3;
const LARGE = { cores: 16, freeBytes: 64 * GB, readyMs: 10_000, leftMs: Infinity };

test.for([
  ["a large machine", 40, {}, 8],
  ["two cores", 40, { cores: 2 }, 1],
  ["a container with half a core", 40, { cores: 0.5 }, 1],
  ["eight cores", 40, { cores: 8 }, 4],
  ["little memory", 40, { freeBytes: 3 * GB }, 2],
  ["few routes", 7, {}, 2],
  ["no route", 0, {}, 1],
  ["a budget that the start of a worker would use up", 40, { leftMs: 20_000 }, 1],
] as const)("the default of --workers for %s", ([, routes, room, count]) => {
  expect(usualWorkers(routes, { ...LARGE, ...room })).toBe(count);
});
