import { expect, test } from "vitest";
import { planOf } from "../../api/load/load-choices.ts";
import { millisecondsOf, mixOf, rateOf, stagesOf, startOf } from "./load-arguments.ts";

test("values are read as people type them", () => {
  expect(stagesOf("30s:100, 1m30s : 1000/s")).toEqual([
    { durationMs: 30_000, rate: 100 },
    { durationMs: 90_000, rate: 1_000 },
  ]);
  expect([rateOf("0.5"), millisecondsOf("2s"), millisecondsOf("250")]).toEqual([0.5, 2_000, 250]);
  expect(mixOf("duplicates=10%, retries=0")).toEqual({ duplicates: 10, retries: 0 });
  expect(["2030-01-31T13:00:00+01:00", "1896091200", "1896091200000"].map(startOf)).toEqual(
    Array(3).fill(1_896_091_200_000),
  );
});

test.each([
  [stagesOf, "100:30s"],
  [stagesOf, "30s:100,"],
  [rateOf, "0"],
  [millisecondsOf, "2"],
  [rateOf, "1,000"],
  [mixOf, "new=90"],
  [startOf, "2030-01-31T12:00:00"],
])("a wrong value is refused (%#)", (read, text) => expect(() => read(text)).toThrow("Expected"));

const shard = { index: 1, count: 2 };

test.each([
  [{ rate: 1, connections: 1 }, "only one of them"],
  [{ rate: 1, budgetMs: 60_000 }, "found --rate and --budget"],
  [{ stages: [{ durationMs: 1_000, rate: 1 }], durationMs: 1_000 }, "each stage has its own duration"],
  [{ stages: [{ durationMs: 1_000, rate: 0 }] }, "a rate above 0"],
  [{ rate: 1, thresholds: ["recovery < 1s"] }, "this load injects no fault"],
  [{ mix: { duplicates: 99 } }, "add up to 103 %"],
  [{ shard, startAt: 1 }, "shards cannot share a search for the highest rate"],
  [{ shard, rate: 1 }, "without --start-at"],
  [{ shard, connections: 1, startAt: 1 }, "at least one for each"],
  [{ rate: 1, startAt: 9e12 }, "Expected a time within"],
])("options that do not fit together are refused: %o", (choices, words) => {
  expect(() => planOf({ reportDir: "", ...choices })).toThrow(words);
});
