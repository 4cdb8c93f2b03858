import { expect, test } from "vitest";
import type { BenchTarget, ClassReport } from "./report/bench-report.ts";
import { judgeThreshold, thresholdOf } from "./threshold.ts";

const estimate = (value: number, low: number, high: number) => ({ value, low, high });

const measured: ClassReport = {
  class: "first-use",
  left: null,
  samples: 2_000,
  strayed: 0,
  strayedAs: [],
  unmeasured: 0,
  unanswered: 0,
  impossible: 0,
  figures: [
    {
      quantile: "p50",
      absolute: estimate(20_000, 19_000, 21_000),
      difference: estimate(3_000, 2_500, 3_500),
      ratio: estimate(1.2, 1.1, 1.3),
    },
    { quantile: "p99", absolute: estimate(50_000, 40_000, 60_000), difference: null, ratio: null },
  ],
  maxMicros: 90_000,
  curve: [],
  histogram: null,
  costs: { statements: 6, commits: 2 },
  costsOfReference: { statements: 3, commits: 1 },
};
const empty: ClassReport = { ...measured, class: "replay", samples: 0, figures: [], maxMicros: null, costs: null };
const left: ClassReport = { ...empty, class: "conflict", left: "the handler cannot be made slow" };

const target: BenchTarget = {
  target: "orders",
  operation: "create",
  contract: "strict",
  comparedWith: "baseline",
  verdict: "pass",
  reasons: [],
  violations: [],
  attempts: 1,
  history: "history.ndjson",
  check: "check history.ndjson",
  booksNote: null,
  againHoldsZero: null,
  classes: [measured, empty, left],
  costsNote: null,
  storage: null,
  storageNote: null,
  cleanup: null,
  cleanupNote: null,
};

function judged(text: string, of = target) {
  return judgeThreshold(thresholdOf(text), of, true);
}

test.each([
  ["first-use.p50 < 22ms", "met"],
  ["first-use.p50.absolute<21.001ms", "met"],
  ["first-use.p50 < 21ms", "unknown"],
  ["first-use.p50 <= 21ms", "met"],
  ["first-use.p50 < 20ms", "unknown"],
  ["first-use.p50 <= 19ms", "unknown"],
  ["first-use.p50 < 19ms", "missed"],
  ["first-use.p50 < 0.018s", "missed"],
  ["first-use.p50.difference < 5ms", "met"],
  ["first-use.p50.difference < 3000us", "unknown"],
  ["first-use.p50.difference < 2 ms", "missed"],
  ["first-use.p50.ratio < 1.5", "met"],
  ["first-use.p50.ratio < 1.05", "missed"],
  ["first-use.p99.difference < 5ms", "unknown"],
  ["first-use.p99.9 < 1s", "unknown"],
  ["first-use.max < 100ms", "met"],
  ["first-use.max < 90ms", "missed"],
  ["first-use.statements.difference <= 3", "met"],
  ["first-use.statements.difference < 3", "missed"],
  ["first-use.commits <= 2", "met"],
  ["first-use.commits.ratio <= 1.9", "missed"],
  ["first-use.wal-bytes < 1", "unknown"],
  ["replay.p50 < 1s", "unknown"],
  ["replay.max < 1s", "unknown"],
  ["replay.statements < 5", "unknown"],
  ["conflict.p50 < 1s", "unknown"],
  ["baseline.p50 < 1s", "unknown"],
])("%s is %s", (text, result) => {
  expect(judged(text)).toMatchObject({ text, target: "orders", result });
});

test("the reason names what was found", () => {
  const { reason } = judged("first-use.p50.difference < 3ms");
  expect(reason).toBe(
    "3.000 ms, 95 % interval 2.500 ms to 3.500 ms, contains the limit: it takes more requests to decide",
  );
  expect(judged("first-use.p99.9 < 1s").reason).toBe("p99.9 takes 10000 samples, found 2000");
  expect(judged("replay.p50 < 1s").reason).toBe("replay has no samples");
  expect(judged("conflict.p50 < 1s").reason).toContain("cannot be made slow");
});

test.each([
  ["", "expected <class>.<figure>"],
  ["first-use.p99", "expected <class>.<figure>"],
  ["first-use.p99 > 5ms", "expected <class>.<figure>"],
  ["first-use.p99 < fast", "expected <class>.<figure>"],
  ["first-use.p99 < -5ms", "expected <class>.<figure>"],
  ["first-use.p99 < 5ms and more", "expected <class>.<figure>"],
  [
    "firstuse.p99 < 5ms",
    "found the unknown class firstuse, expected one of baseline, again, first-use, replay, conflict, mismatch; did you mean first-use?",
  ],
  ["first-use < 5ms", "found no figure, expected one of p50, p90, p99, p99.9, max, statements"],
  ["first-use.p98 < 5ms", "found the unknown figure p98, expected one of p50"],
  [
    "first-use.p99.diference < 5ms",
    "found the unknown comparison diference, expected one of absolute, difference, ratio; did you mean difference?",
  ],
  ["first-use.max.difference < 5ms", "a single request has no interval"],
  ["first-use.shed < 0.01", "expected a percentage, such as 'first-use.shed < 1%'"],
  ["first-use.shed.ratio < 1%", "expected shed without a difference or ratio"],
  ["first-use.p99 < 5%", "found the unit %, expected us, ms or s"],
  ["first-use.p99 < 5", "found no unit, expected us, ms or s"],
  ["first-use.p99 < 5min", "found the unit min, expected us, ms or s"],
  ["first-use.p99 < 5constructor", "found the unit constructor, expected us, ms or s"],
  ["first-use.p99.ratio < 5ms", "found the unit ms, expected a number without one"],
  ["first-use.statements < 5ms", "found the unit ms, expected a number without one"],
])("%j is a usage error that lists the known names", (text, words) => {
  expect(() => thresholdOf(text)).toThrow(
    expect.objectContaining({ code: "usage", message: expect.stringContaining(words) }),
  );
});

test("a figure that is a single number has no interval", () => {
  expect(judged("first-use.max < 90ms").reason).toBe("90.000 ms is beyond the limit");
});

test.each([
  ["first-use.p50 < 22ms", "unknown"],
  ["first-use.p50 < 19ms", "unknown"],
  ["first-use.max < 100ms", "unknown"],
  ["first-use.commits <= 2", "met"],
])("if the load was not the one that was asked for, %s is %s", (text, result) => {
  expect(judgeThreshold(thresholdOf(text), target, false).result).toBe(result);
});

function shedding(shed: number, name: ClassReport["class"] = "first-use"): BenchTarget {
  const classes = [measured, { ...measured, class: "baseline" as const }];
  return { ...target, classes: classes.map((one) => (one.class === name ? { ...one, shed } : one)) };
}

test.each([
  ["first-use.shed < 1%", 19, "met"],
  ["first-use.shed < 1%", 20, "missed"],
  ["first-use.shed <= 0.7 %", 14, "met"],
  ["first-use.shed <= 0%", 0, "met"],
  ["first-use.p50 < 22ms", 20, "met"],
  ["first-use.p50 < 22ms", 21, "unknown"],
  ["first-use.commits <= 2", 1_000, "met"],
])("%s, with %d of 2,000 requests shed, is %s", (text, shed, result) => {
  expect(judged(text, shedding(shed)).result).toBe(result);
});

test("a shed baseline makes differences unknown, but not absolute latencies", () => {
  expect(judged("first-use.p50.difference < 5ms", shedding(100, "baseline")).reason).toContain("5 % of the baseline");
  expect(judged("first-use.p50 < 22ms", shedding(100, "baseline")).result).toBe("met");
});

test("without a baseline, limits for differences and ratios are unknown", () => {
  const alone: BenchTarget = { ...target, comparedWith: "replay" };
  for (const text of [
    "first-use.p50.difference < 15ms",
    "first-use.p50.ratio < 9",
    "first-use.commits.difference < 9",
  ]) {
    const { result, reason } = judged(text, alone);
    expect(result).toBe("unknown");
    expect(reason).toContain("(baseline)");
  }
  expect(judged("first-use.p50 < 22ms", alone).result).toBe("met");
});
