import { expect, test } from "vitest";
import { jitterIn, pauseIn, wasBusy } from "./backoff.ts";
import type { Round } from "./client-history.ts";

const isBusyAt = (...slowdowns: number[]) => wasBusy(slowdowns.map((slowdown) => ({ end: { slowdown } }) as Round));
const waitsIn = (...chains: string[]) => chains.map((one) => one.split(" ").map(Number));

test("the delays of shared cores are no jitter", () => {
  // Measured with a client that waits for exactly 100, 200, 400, and 800 ms.
  const waits = waitsIn("164 247 448 820", "162 210 427 823", "146 223 422 835", "156 259 452 821", "181 236 412 810");

  expect(jitterIn(waits, isBusyAt(1.8, 1.9, 1, 1.7, 1.4))).toBe("open");
});

test("nor are those of an overloaded machine, after many chains", () => {
  const seconds = [236, 222, 227, 242, 245, 218, 249, 295, 217, 208, 272, 261, 300];
  const thirds = [417, 432, 427, 409, 475, 460, 418, 464, 604, 409, 415, 440, 916];
  const waits = seconds.map((ms, at) => [100, ms, thirds[at] ?? 0]);

  expect(jitterIn(waits, true)).toBe("open");
});

test("the delays of shared cores are no wait after a reset", () => {
  // Measured with a client that retries at once.
  const waits = waitsIn("24 23 17", "27 16 27", "16 15 14", "11 5 6", "17 7 16", "29 12 14", "38 26 40");

  expect(pauseIn(waits, isBusyAt(1, 1.3, 1, 2.2, 1, 1, 1.7))).toBe("open");
});

test("one round on a shared core shows a busy machine", () => {
  expect([isBusyAt(1, 1.1, 1, 2.2, 1, 1, 1), isBusyAt(1, 1.1, 1.2)]).toEqual([true, false]);
});
