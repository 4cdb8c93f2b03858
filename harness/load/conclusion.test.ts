import { describe, expect, test } from "vitest";
import { exitCodeOf } from "../core/exit.ts";
import { conclude } from "./conclusion.ts";
import { Tally } from "./figures/tally.ts";
import { mergedLoad } from "./merged-load.ts";
import { loadTerminal } from "./report/load-terminal.ts";
import { loadThresholdOf } from "./thresholds.ts";

type Facts = Record<string, unknown>;

function stepOf(
  rate: number,
  { latencyMs = 10, shed = 0, ...others }: { latencyMs?: number; shed?: number } & Facts = {},
) {
  const tally = new Tally();
  for (let index = 0; index < rate; index += 1)
    tally.countRequest(latencyMs * 1_000, { isSuccess: index >= shed, isError: index < shed, isShed: index < shed });
  Object.assign(tally, { operations: rate, completed: rate - shed });
  return { ...tally.figures(0, 1_000), kind: "rate", keepsUp: true, lateMicros: 1_000, ...others };
}

function concluded(
  steps: ReturnType<typeof stepOf>[],
  thresholds: string[] = [],
  { mode = "rate", ...others }: Facts = {},
) {
  const measured = {
    load: { mode, lateMicrosMax: 100_000 },
    steps,
    total: Tally.of(steps).figures(0, steps.length * 1_000),
    timeline: [],
    notes: [],
    ending: "done",
    endingMessage: null,
    disruptions: [],
    stillDown: null,
    generatorFailure: null,
    judged: { operations: 412_000, duplicated: 0, hasGroundTruth: true, gaps: [] },
    violations: [],
    ...others,
  };
  return conclude(measured as never, thresholds.map(loadThresholdOf));
}

const DUPLICATE = {
  violations: [{ invariant: "at-most-one-effect", harm: "twice", count: 2, atMs: 500 }],
  judged: { operations: 900, duplicated: 2, hasGroundTruth: true, gaps: [] },
};

test("the headline is the result", () => {
  expect(concluded([stepOf(850, { latencyMs: 120 })]).headline).toEqual([
    "Held 850 operations/s at p99 120 ms.",
    "No duplicate in 412,000 operations.",
  ]);
});

test("a search says whether effects stayed single beyond the rate that it found", () => {
  const steps = [stepOf(200, { kind: "confirm" }), stepOf(400, { kind: "overload", shed: 50 })];
  expect(concluded(steps, [], { mode: "search" }).headline[1]).toBe(
    "No duplicate in 412,000 operations. Effects stayed single at 400 operations/s too.",
  );
});

test("a service that sustains no rate, or stays down, gets the exit code of a missed threshold", () => {
  const slow = concluded([stepOf(25, { kind: "search", latencyMs: 5_000 })], [], { mode: "search" });
  const down = concluded([stepOf(25)], [], { stillDown: "a plain request got 500" });
  expect([exitCodeOf(slow.result), exitCodeOf(down.result)]).toEqual([4, 4]);
});

test("shed load passes, unless a threshold limits it", () => {
  const steps = [stepOf(100, { shed: 60 })];
  expect(concluded(steps)).toMatchObject({ result: "pass", held: null });
  expect(concluded(steps, ["shed < 50%"])).toMatchObject({ result: "missed", reasons: ["shed < 50%: measured 60 %"] });
  expect(concluded(steps, ["shed <= 60%", "rate > 39"]).result).toBe("pass");
});

test.each([{ lateMicros: 39_000_000 }, { notStarted: 1 }])(
  "a late generator decides no threshold, but harm still fails (%o)",
  (late) => {
    const report = concluded([stepOf(100, late)], ["p99 < 1ms", "p99 < 1s"]);
    expect(report).toMatchObject({
      result: "inconclusive",
      thresholds: [{ result: "unknown" }, { result: "unknown" }],
    });
    expect(report.reasons).toEqual([expect.stringContaining("the generator fell behind at 100 operations/s")]);
    expect(report.limitedBy).toBe("generator");
    expect(concluded([stepOf(100, late)], [], DUPLICATE).result).toBe("fail");
  },
);

test.each([
  ["inconclusive", { ending: "interrupted" }],
  ["inconclusive", { judged: { operations: 1, duplicated: 0, hasGroundTruth: true, gaps: ["unreadable"] } }],
  ["missed", { stillDown: "a plain request got 500" }],
  ["missed", { disruptions: [{ label: "overload", recovery: "not-recovered", recoveryMs: null }] }],
])("the result is %s with %o", (result, facts) => expect(concluded([stepOf(10)], [], facts).result).toBe(result));

test("an interrupted ramp has held only its whole steps", () => {
  expect(concluded([stepOf(10), stepOf(20)], [], { mode: "stages", ending: "interrupted" }).held).toBe(0);
});

test("a load in which nothing succeeded proves nothing", () => {
  expect(concluded([stepOf(100, { shed: 100 })]).result).toBe("inconclusive");
});

describe("a search", () => {
  const held = stepOf(200, { kind: "confirm" });
  const late = { lateMicros: 500_000, keepsUp: false };

  test("applies its thresholds to the rate that it found, and accepts a late generator in the overload", () => {
    const steps = [
      stepOf(208, { kind: "search", keepsUp: false }),
      held,
      stepOf(400, { kind: "overload", shed: 300, ...late }),
    ];
    expect(concluded(steps, ["rate > 150"], { mode: "search" })).toMatchObject({ result: "pass", held: 1 });
    expect(concluded(steps, ["rate > 250"], { mode: "search" }).result).toBe("missed");
  });

  test("does not take the limit of the generator for that of the service", () => {
    const report = concluded([stepOf(208, { kind: "search", ...late }), held], [], { mode: "search" });
    expect(report.result).toBe("inconclusive");
    expect(report.headline[0]).toContain("The generator fell behind beyond 200 operations/s");
  });
});

describe("merged shards", () => {
  const thresholds = ["p99 < 100ms", "rate > 1000"];
  const fast = concluded([stepOf(995)], thresholds);
  const slow = concluded([stepOf(8, { latencyMs: 900 })], thresholds);

  test("keep thresholds that each of them misses alone", () => {
    expect([fast.result, slow.result, mergedLoad([fast, slow], []).result]).toEqual(["missed", "missed", "pass"]);
  });

  test("leave the thresholds to the merge", () => {
    const shard = concluded([stepOf(995)], thresholds, { shard: { index: 1, count: 2 } });
    expect(shard).toMatchObject({ result: "pass", thresholds: [{ result: "unknown" }, { result: "unknown" }] });
    expect(loadTerminal(shard, false, String, 31_000)).toMatch(
      /\nSHARD 1\/2 found no violation: .*, 31 s; `idemproof merge` gives the verdict\n$/,
    );
    expect(loadTerminal(mergedLoad([shard, shard], []), false, String)).toMatch(/\nPASS .*\n$/);
    expect(mergedLoad([shard, shard], []).thresholds).toMatchObject([{ result: "met" }, { result: "met" }]);
  });

  test("fail if one fails, also with a missing one", () => {
    const failed = concluded([stepOf(8)], thresholds, DUPLICATE);
    expect(mergedLoad([fast, failed], ["shard 3 is missing"])).toMatchObject({
      result: "fail",
      judged: { duplicated: 2 },
    });
    expect(mergedLoad([fast, slow], ["shard 3 is missing"]).result).toBe("inconclusive");
  });
});

test.each([
  ["p99 < 250", "found no unit"],
  ["p98 < 1s", "did you mean p9"],
  ["errors < 0.01", "such as 'errors < 1%'"],
  ["rate < 500", "expected > for rate"],
  ["fast", "expected a limit such as"],
])("the threshold %s is refused", (text, words) => expect(() => loadThresholdOf(text)).toThrow(words));

test("shards prove a place only as well as the weakest that tried it", () => {
  const shardWith = (second: string) =>
    concluded([stepOf(50)], [], { proof: [{ operation: "pay", name: "wallets.balance", second, missing: "fails" }] });
  const merged = mergedLoad([shardWith("fails"), shardWith("passes"), shardWith("untried")], []);
  expect(loadTerminal(merged, false, String)).toMatch(/^wallets.balance +\? would pass +would fail$/m);
  expect(mergedLoad([shardWith("fails"), concluded([stepOf(50)], [], DUPLICATE)], []).proof).toBeUndefined();
});

test("the last line of a load that watched nothing counts no duplicates", () => {
  const blind = concluded([stepOf(50)], [], {
    judged: { operations: 50, duplicated: 0, hasGroundTruth: false, gaps: [] },
  });
  expect(loadTerminal(blind, false, String)).toMatch(/\nPASS {2}50 operations checked, no effect watched, .*\n$/);
});
