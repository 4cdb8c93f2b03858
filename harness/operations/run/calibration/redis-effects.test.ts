import { expect, test } from "vitest";
import type { SampleWrite, Trait } from "../../../model/run/writes.ts";
import { hasEffect } from "./redis-effects.ts";

function written(table: string, traits: readonly Trait[], more: Partial<SampleWrite> = {}): SampleWrite {
  return { table: `redis:${table}:*`, kind: "rows", net: 1, commits: 1, transactions: [0], traits, ...more };
}

const KEY = written("responses", ["named", "key"]);

test.each([
  ["a list beside the key", [KEY, written("shipments", ["named"])], true],
  ["only the key", [KEY], false],
  ["a cache beside the key", [KEY, written("cache", ["named"], { isTemporary: true })], false],
  ["a counter of requests beside the key", [KEY, written("hits", [], { kind: "sum" })], false],
])("Redis with %s holds an effect: %s", (_, writes, isEffect) => {
  expect(hasEffect(writes, [])).toBe(isEffect);
});
