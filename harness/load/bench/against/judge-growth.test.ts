import { describe, expect, test } from "vitest";
import { type Random, randomOf } from "../../../core/random.ts";
import type { Costs } from "../../../service/stores/request-costs.ts";
import type { BenchClass } from "../report/bench-class.ts";
import { limitsOf } from "./growth-limit.ts";
import { judgeGrowth, type Side } from "./judge-growth.ts";

const BLOCKS = 10;
const HANDLER_MICROS = 8_000;
const KEY_MICROS = 2_000;

interface Service {
  readonly keyMicros?: number;
  readonly handlerMicros?: number;
  /** The statements that name the key, that do not but run in a replay too, and those of the handler. */
  readonly statements?: readonly [key: number, middleware: number, handler: number];
  readonly keyCommits?: number;
  readonly requiresKey?: boolean;
}

/** How much the latencies vary between requests, between blocks, and how often a request is stalled. */
const MACHINES = {
  idle: { requests: 0.15, blocks: 0.05, stalls: 0.01 },
  busy: { requests: 0.8, blocks: 0.7, stalls: 0.3 },
};

function normal(random: Random): number {
  return Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next());
}

function sidesOf(services: readonly Service[], machine: keyof typeof MACHINES, seed: number, samples: number): Side[] {
  const [random, noise] = [randomOf(seed), MACHINES[machine]];
  const speeds = Array.from({ length: BLOCKS }, () => Math.exp(noise.blocks * normal(random)));
  const sampleOf = (micros: number) => {
    const blocks = Array.from({ length: samples }, (_, at) => at % BLOCKS);
    const stall = (): number => (random.next() < noise.stalls ? 50_000 * random.next() : 0);
    const values = blocks.map((at) => micros * (speeds[at] ?? 1) * Math.exp(noise.requests * normal(random)) + stall());
    return { values, blocks };
  };
  return services.map(({ keyMicros = KEY_MICROS, handlerMicros = HANDLER_MICROS, ...service }): Side => {
    const { statements: [key, middleware, handler] = [2, 0, 3], keyCommits = 1, requiresKey = false } = service;
    const costs = (statements: number, commits: number): Costs => ({ statements, "round-trips": statements, commits });
    const work = (statements: number, commits: number, value: number) => ({
      statements,
      roundTrips: statements,
      commits,
      micros: { value, low: value, high: value },
    });
    const traced = new Map<BenchClass, Costs>([
      ["first-use", costs(key + middleware + handler, 1 + keyCommits)],
      ["replay", costs(1 + middleware, 0)],
    ]);
    const measurements = new Map([["first-use" as BenchClass, sampleOf(handlerMicros + keyMicros)]]);
    if (!requiresKey) traced.set("baseline", costs(handler, 1));
    if (!requiresKey) measurements.set("baseline", sampleOf(handlerMicros));
    const parts = { key: work(key, keyCommits, KEY_MICROS), rest: work(middleware + handler, 1, handlerMicros) };
    const price = { requests: 20, places: ["keys"], sharedPlaces: [], ...parts };
    return { measurements, exactCosts: { costs: traced, traced, note: null }, priced: { price, places: [] } };
  });
}

function judged([branch, base]: readonly Side[], thresholds: readonly string[] = [], isSound = true) {
  if (!branch || !base) throw new Error("expected two sides");
  return judgeGrowth(limitsOf(thresholds, true).growth, { branch, base, blocks: BLOCKS, isSound });
}

/** The limits that are not met, such as `missed statements`. */
function openLimits(branch: Service, thresholds: readonly string[] = []): readonly string[] {
  const sides = sidesOf([branch, { requiresKey: branch.requiresKey ?? false }], "idle", 1, 400);
  const { results } = judged(sides, thresholds);
  return results.flatMap(({ text, result }) => (result === "met" ? [] : `${result} ${text.split(" ")[0]}`));
}

function latencyResults(branch: Service, machine: keyof typeof MACHINES, runs: number, samples: number) {
  return Array.from(
    { length: runs },
    (_, seed) => judged(sidesOf([branch, {}], machine, seed, samples)).results[0]?.result,
  );
}

describe("the latency that a key adds", () => {
  test("never fails equal code on a busy machine, even with few samples", () => {
    expect(latencyResults({}, "busy", 150, 30)).not.toContain("missed");
  });

  test("passes equal code on an idle machine", () => {
    expect(new Set(latencyResults({}, "idle", 10, 400))).toEqual(new Set(["met"]));
  });

  test("fails a key layer that is slower by a quarter of the median, and never passes it", () => {
    const slower = { keyMicros: KEY_MICROS + 2_500 };
    expect(new Set(latencyResults(slower, "idle", 10, 400))).toEqual(new Set(["missed"]));
    expect(latencyResults(slower, "busy", 20, 100)).not.toContain("met");
  });

  test("is not decided under a load that went wrong, but the counts are", () => {
    const sides = sidesOf([{ keyMicros: 9_000, statements: [3, 0, 3] }, {}], "idle", 1, 100);
    expect(judged(sides, [], false).results.map(({ result }) => result)).toEqual([
      "unknown",
      "missed",
      "missed",
      "met",
    ]);
  });
});

test.each<[string, Service, readonly string[]]>([
  ["one more statement", { statements: [3, 0, 3] }, ["missed statements", "missed round-trips"]],
  ["one that does not name the key", { statements: [2, 1, 3] }, ["missed statements", "missed round-trips"]],
  ["one more commit", { keyCommits: 2 }, ["missed commits"]],
  ["a cheaper key", { keyMicros: 0, statements: [1, 0, 3] }, []],
  ["a slower handler", { handlerMicros: 11_000, statements: [2, 0, 5] }, []],
])("with a baseline: %s", (_, branch, open) => expect(openLimits(branch)).toEqual(open));

test.each<[string, Service, readonly string[]]>([
  ["one more statement", { statements: [3, 0, 3] }, ["missed statements", "missed round-trips"]],
  ["one that does not name the key", { statements: [2, 1, 3] }, ["unknown statements", "unknown round-trips"]],
  ["one more in the handler", { statements: [2, 0, 4] }, []],
  ["a slower key layer", { keyMicros: 4_500 }, ["missed p50"]],
  ["slower statements in the handler", { handlerMicros: 11_000 }, ["unknown p50"]],
])("without a baseline: %s", (_, branch, open) => expect(openLimits({ ...branch, requiresKey: true })).toEqual(open));

test.each<[readonly string[], readonly string[]]>([
  [["statements <= base + 1"], ["missed p50"]],
  [["statements <= base + 1", "p50 <= base + 50%"], []],
  [["first-use.statements.difference <= 3", "first-use.p50.difference < base + 5ms"], []],
  [
    ["statements < base + 1", "round-trips <= base", "p50 <= base + 5ms"],
    ["missed statements", "missed round-trips"],
  ],
])("%j replaces the default limits", (thresholds, open) => {
  expect(openLimits({ keyMicros: 4_500, statements: [3, 0, 3] }, thresholds)).toEqual(open);
});

test.each([
  ["p99 <= base + 10%", /unknown figure p99/],
  ["p50 <= base + 10", /no unit/],
  ["commits <= base + 1ms", /expected a number without one/],
  ["p50 <= baseline + 10%", /expected a limit such as/],
])("%s is refused", (text, message) => expect(() => limitsOf([text], true)).toThrow(message));

test("a limit of growth needs a base", () => {
  expect(() => limitsOf(["commits <= base"], false)).toThrow("add --against");
});

test("counts that one side or both do not show are not decided, unless only the latency is limited", () => {
  const sides = sidesOf([{}, {}], "idle", 1, 100);
  const blind = sides.map((one) => ({
    ...one,
    exactCosts: { costs: new Map(), note: null },
    priced: { reason: "why" },
  }));
  expect(judged(blind).results.map(({ result }) => result)).toEqual(["met", "unknown"]);
  expect(judged(blind, ["p50 <= base + 10%"]).notes).toEqual([
    "statements, round-trips, commits were not compared: why",
  ]);
  expect(judged([...sides.slice(0, 1), ...blind]).results.at(-1)?.result).toBe("unknown");
});

test("a key whose statements the proxy cannot see, as in SQLite, does not cost the same as on the base", () => {
  const hidden: Service = { statements: [0, 0, 0], keyCommits: 0 };
  const sides = sidesOf([hidden, hidden], "idle", 1, 400).map((one) => ({ ...one, priced: { reason: "why" } }));
  expect(judged(sides).results).toMatchObject([{ result: "met" }, { text: "statements <= base", result: "unknown" }]);
});
