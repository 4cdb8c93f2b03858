import { expect, test } from "vitest";
import { batchNumberOf } from "../../api/fuzz/search.ts";
import { sizeOf } from "../../api/run/run-size.ts";
import { outlinesOf } from "../../api/run/run-target.ts";
import { loadScenarios } from "../../api/scenarios.ts";
import { partsAt } from "../../api/target/target-parts.ts";
import { divideInterleavings, divideScenarios } from "./division.ts";

const parts = await partsAt("reference");
const [{ target }] = parts;
const scenarios = await loadScenarios();

test.each([
  { count: 4, quick: true },
  // A long scenario that is alone in its shard keeps the size that it has in the quick run.
  { count: 3, quick: true, except: scenarios.map(({ id }) => id).filter((id) => !id.startsWith("fault-after-c")) },
  { count: 3, only: ["missing-key", "holder-killed"] },
])("the plans of $count shards add up to those of the unsharded run", async ({ count, ...given }) => {
  const choices = { ...given, seed: 7, reportDir: "" };
  const [whole] = await outlinesOf(parts, choices);
  const shards = [];
  for (let index = 1; index <= count; index += 1) {
    shards.push(...(await outlinesOf(parts, { ...choices, shard: { index, count } })));
  }
  expect(shards.flatMap((shard) => shard.scenarios).sort()).toEqual(whole?.scenarios.toSorted());
  expect(shards.flatMap(({ skipped }) => skipped)).toHaveLength(whole?.skipped.length ?? -1);
  for (const [operation, requests] of Object.entries(whole?.requests ?? {})) {
    expect(shards.reduce((sum, shard) => sum + (shard.requests[operation] ?? 0), 0)).toBe(requests);
  }
});

test("a long scenario gets a shard for itself, while the short ones share another", async () => {
  const chosen = await loadScenarios(["duplicates-at-once", "long-answers", "malformed-keys", "missing-key"]);
  const [first, second] = divideScenarios(target, chosen, sizeOf({ seed: 7 }), 2);
  expect(first).toEqual([{ scenario: "duplicates-at-once" }]);
  expect(second).toHaveLength(3);
});

test("each pair of a scenario and an operation is explored by one shard", () => {
  const explored = scenarios.filter(({ usesStoreProxy }) => usesStoreProxy);
  const size = { ...sizeOf({ seed: 0 }), interleavings: { switchesMax: null, ms: 1, isWhole: true } };
  const texts = (count: number) =>
    divideInterleavings(target, explored, size, count).map((one) => one.map((task) => JSON.stringify(task)));
  expect(texts(4).flat().sort()).toEqual(texts(1).flat().sort());
  expect(texts(4).filter((tasks) => tasks.length === 0)).toEqual([]);
});

test("the shards of a search take each batch of the unsharded search once, and each gets both kinds", () => {
  const numbers = [1, 2, 3].map((index) => [0, 1, 2, 3].map((own) => batchNumberOf(own, { index, count: 3 })));
  expect(numbers).toEqual([
    [0, 1, 6, 7],
    [2, 3, 8, 9],
    [4, 5, 10, 11],
  ]);
});
