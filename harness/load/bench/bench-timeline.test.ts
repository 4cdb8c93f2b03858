import { expect, test } from "vitest";
import { benchTimelineOf } from "./bench-timeline.ts";
import { measure, newMeasurement } from "./measurements.ts";

const SECOND = 1_000_000;

test("a stall lowers the achieved rate and raises the latency, while the offered rate stays level", () => {
  const planned = Array.from({ length: 2_000 }, (_, index) => 7 * SECOND + index * 10_000);
  const firstUse = newMeasurement();
  const [stalledAt, resumedAt] = [12 * SECOND - 100_000, 14 * SECOND + 100_000];
  for (const at of planned) {
    const endedAt = at >= stalledAt && at < resumedAt ? resumedAt : at + 1_000;
    measure(firstUse, 0, at, endedAt - at);
    (at < 25 * SECOND ? firstUse.servedAt : firstUse.shedAt).push(endedAt);
  }
  const timeline = benchTimelineOf(planned, new Map([["first-use", firstUse]]), "baseline");
  expect(timeline).toHaveLength(20);
  for (const { offered } of timeline) expect(offered).toBeCloseTo(100, 0);
  expect(timeline[1]).toMatchObject({ shed: 0, firstUse: { p50: 1_000 }, compared: null });
  expect(timeline[5]?.achieved).toBe(0);
  expect(timeline[5]?.firstUse?.p99).toBeGreaterThan(2 * SECOND);
  expect(timeline[7]?.achieved).toBeGreaterThan(300);
  expect(timeline[19]).toMatchObject({ achieved: 0, shed: expect.closeTo(100, 0) });
});

test("a load that ended during its warm-up has no timeline", () => {
  expect(benchTimelineOf([], new Map(), "baseline")).toEqual([]);
});
