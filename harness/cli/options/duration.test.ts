import { expect, test } from "vitest";
import { durationMs } from "./duration.ts";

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
