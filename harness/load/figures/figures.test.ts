import { describe, expect, test } from "vitest";
import { RecoveryWatch } from "./recovery-watch.ts";
import { StepTally } from "./step-tally.ts";
import { Tally } from "./tally.ts";
import { mergedPoints, Timeline } from "./timeline.ts";

const SECOND = 1_000_000;

function tallyOf(count: number, latency: number): Tally {
  const tally = new Tally();
  for (let index = 0; index < count; index += 1)
    tally.countRequest(latency, { isSuccess: true, isError: false, isShed: false });
  return tally;
}

test("a percentile of several tallies comes from all their requests, not from their percentiles", () => {
  const parts = [tallyOf(995, 1_000), tallyOf(5, 900_000)].map((one) => one.figures(0, 1_000));
  expect(parts[1]?.latencyMicros?.p99).toBeGreaterThan(899_000);
  const whole = Tally.of(parts).figures(0, 1_000);
  expect(whole).toMatchObject({ requests: 1_000, latencyMicros: { p99: 1_000 } });
  expect(whole.latencyMicros?.["p99.9"]).toBeGreaterThan(899_000);
});

test("the statuses of several tallies add up, with the requests that got none", () => {
  const tally = new Tally();
  const ending = { isSuccess: false, isError: true, isShed: false };
  tally.countRequest(1, { ...ending, outcome: { kind: "indeterminate", reason: "timeout" } });
  tally.countRequest(1, { ...ending, outcome: { kind: "refused", reason: "ECONNREFUSED" } });
  const parts = [tally.figures(0, 1), { ...tally.figures(0, 1), statuses: { 500: 2, timeout: 1 } }];
  expect(Tally.of(parts).figures(0, 1).statuses).toEqual({ 500: 2, timeout: 2, "no response": 1 });
});

describe("a timeline", () => {
  function timelineOf(seconds: number) {
    const timeline = new Timeline();
    for (let second = 0; second < seconds; second += 1) timeline.at(second * 1_000 + 1).add(tallyOf(2, 5_000));
    return timeline.points(seconds * 1_000, [[seconds * 500, 3]]);
  }

  test("of a soak has a bounded number of points, and loses no request", () => {
    const points = timelineOf(2_048);
    expect(points.length).toBeLessThanOrEqual(512);
    expect(points.reduce((sum, { requests }) => sum + requests, 0)).toBe(4_096);
    expect(points.filter(({ violations }) => violations > 0)).toMatchObject([{ atMs: 1_024_000, violations: 3 }]);
    expect(new Set(points.map(({ requestRate }) => requestRate))).toEqual(new Set([2]));
  });

  test("of shards adds their rates, also if one ended early", () => {
    expect(mergedPoints([timelineOf(4), timelineOf(2)]).map(({ requestRate }) => requestRate)).toEqual([4, 4, 2, 2]);
  });
});

describe("a step of 100 operations a second", () => {
  function keepsUp(backlogAt: (second: number) => number): boolean {
    const step = new StepTally("search", 0, 5 * SECOND);
    for (let index = 0; index < 500; index += 1) step.countStart(index * 10_000, backlogAt(index / 100));
    return step.measured(0).keepsUp;
  }

  test("keeps up with a long, steady latency", () => expect(keepsUp((at) => Math.min(at, 1.5) * 100)).toBe(true));
  test("keeps up after a short pause", () => expect(keepsUp((at) => (at > 4.5 && at < 4.8 ? 30 : 2))).toBe(true));
  test("falls behind if 95 are served", () => expect(keepsUp((at) => at * 5)).toBe(false));
});

describe("the recovery", () => {
  function recoveredAfterMs(latencyAt: (ms: number) => number | "failed" | "open"): number | null {
    const watch = new RecoveryWatch(0, SECOND);
    for (let ms = 0; ms < 5_000; ms += 10) {
      const [end, latency] = [watch.probe(ms * 1_000), latencyAt(ms)];
      if (latency !== "open") end?.(latency !== "failed", latency === "failed" ? 1 : latency);
    }
    return watch.recoveredAfterMs(5 * SECOND);
  }

  test("comes after the last error", () => expect(recoveredAfterMs((ms) => (ms < 1_500 ? "failed" : 1))).toBe(1_500));
  test("waits for slow requests", () => expect(recoveredAfterMs((ms) => (ms < 2_000 ? 2 * SECOND : 1))).toBe(2_000));
  test("is not a short gap between errors", () =>
    expect(recoveredAfterMs((ms) => (ms % 800 < 100 ? "failed" : 1))).toBeNull());
  test("is unknown while requests hang", () => expect(recoveredAfterMs((ms) => (ms % 20 ? "open" : 1))).toBeNull());
});

test("fast refusals do not lower the latency of the successes, also in a sum of shards", () => {
  const tally = new Tally();
  for (const isShed of [true, true, false])
    tally.countRequest(isShed ? 7 : 45, { isSuccess: !isShed, isError: isShed, isShed });
  expect(Tally.of([tally.figures(0, 1_000), tally.figures(0, 1_000)]).figures(0, 1_000)).toMatchObject({
    latencyMicros: { p50: 7 },
    successes: { requests: 2, latencyMicros: { p50: 45 } },
    refusals: { requests: 4, latencyMicros: { p50: 7 } },
  });
});
