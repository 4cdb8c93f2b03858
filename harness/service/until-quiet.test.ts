import { expect, test } from "vitest";
import { untilQuiet } from "./until-quiet.ts";

test("work that this process has held up is still awaited", async () => {
  let activeAt = 0;
  setTimeout(() => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 450);
    setTimeout(() => (activeAt = performance.now()), 10);
  });
  await untilQuiet({ quietMs: () => 400, activeAt: () => activeAt });
  expect(activeAt).toBeGreaterThan(0);
});

test("work that never stops ends the wait at its limit", async () => {
  expect(await untilQuiet({ quietMs: () => 50, activeAt: () => performance.now(), withinMs: 100 })).toBe(false);
  expect(await untilQuiet({ quietMs: () => 50, activeAt: () => 0 })).toBe(true);
});
