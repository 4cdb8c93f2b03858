import { expect, test } from "vitest";
import { durationMs, upToMs } from "./duration.ts";

test.each([
  ["20s", 20_000],
  ["20", 20_000],
  ["5m", 300_000],
  ["1m30s", 90_000],
  ["1.5 min", 90_000],
  ["1500ms", 1_500],
  [" 2 M ", 120_000],
])("%s is %i ms", (text, ms) => {
  expect(durationMs(text)).toBe(ms);
});

test.each(["", "s", "0", "500ms", "25h", "5x", "5m5", "-5s", "5m x"])("%j is no time", (text) => {
  expect(() => durationMs(text)).toThrow("such as 20s, 5m, or 1m30s");
});

test("where a bare number is milliseconds, a unit works too", () => {
  expect(["250", "250ms", "1.1s", "2 minutes"].map(upToMs(600_000))).toEqual([250, 250, 1_100, 120_000]);
  for (const text of ["0", "1.5", "11m", "2x"]) expect(() => upToMs(600_000)(text)).toThrow("such as 250ms or 2s");
});
