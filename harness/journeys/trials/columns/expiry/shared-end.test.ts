import { expect, test, vi } from "vitest";
import { endsAtMidnight } from "./shared-end.ts";

const HOUR_MS = 3_600_000;

test.each([
  ["at midnight", "08:20", 8.3333, true],
  ["at midnight in New York", "14:10", 9.1666, true],
  ["at midnight in India", "02:10", 7.6666, true],
  ["after eight hours", "08:20", 8, false],
  ["after twelve hours", "08:20", 12, false],
  ["after twelve hours", "12:00", 12, false],
])("a key that ends %s is told apart at %s", async (_, time, hours, expected) => {
  vi.useFakeTimers({ now: new Date(`2027-01-10T${time}:00Z`), toFake: ["Date"] });
  const bounds = { keptMs: 6 * HOUR_MS, withinMs: 12 * HOUR_MS };
  const found = await endsAtMidnight(bounds, async (ms) => ms >= hours * HOUR_MS).finally(vi.useRealTimers);
  expect(found).toBe(expected);
});
