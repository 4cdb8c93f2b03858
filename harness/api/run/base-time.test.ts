import { expect, test } from "vitest";
import { BaseTime } from "./base-time.ts";

function after(phases: Readonly<Record<string, number>>): BaseTime {
  let now = 0;
  const time = new BaseTime(() => now);
  for (const [title, ms] of Object.entries(phases)) {
    time.beginPhase(title);
    now += ms;
  }
  time.beginPhase("repeats");
  return time;
}

test("the base gets at least the time in which the branch has started and recorded, however long its trials take", () => {
  const time = after({ start: 60_000, recording: 5_000, baselines: 25_000, races: 200_000 });
  time.addFailedTrial(10_000);
  expect(time.neededMs(["POST /orders"])).toBeGreaterThan(100_000);
  expect(time.neededMs(["POST /orders"])).toBeLessThan(150_000);
});

test("a branch without a failure keeps its whole budget", () => {
  expect(after({ start: 60_000 }).neededMs([])).toBe(0);
});
