import { setTimeout as sleep } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { cleanRegularly } from "../idempotency/clean-regularly.ts";

/** A generous timeout for expected events, because the machine may be busy. */
const PATIENCE = { timeout: 30_000 };

test("two runs never overlap, even if they take longer than the interval", async () => {
  let running = 0;
  let most = 0;
  let runs = 0;
  const stop = cleanRegularly(1, async () => {
    running += 1;
    runs += 1;
    most = Math.max(most, running);
    await sleep(20);
    running -= 1;
  });
  await vi.waitFor(() => expect(runs).toBeGreaterThan(2), PATIENCE);
  await stop();
  expect(most).toBe(1);
});

test("stopping aborts the current run and waits for it, and no other run follows", async () => {
  let [begun, ended] = [0, 0];
  const stop = cleanRegularly(1, async (signal) => {
    begun += 1;
    while (!signal.aborted) await sleep(1);
    await sleep(20);
    ended += 1;
  });
  await vi.waitFor(() => expect(begun).toBe(1), PATIENCE);
  await stop();
  expect([begun, ended]).toEqual([1, 1]);
  await sleep(20);
  expect(begun).toBe(1);
});

test("stopping does not wait for the next run", async () => {
  const stop = cleanRegularly(3_600_000, async () => undefined);
  await stop();
});
