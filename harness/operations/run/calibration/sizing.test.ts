import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Speed } from "../../../model/run/load.ts";
import type { Target } from "../../../model/target/target.ts";
import { loadText } from "../../../report/remarks/load-remarks.ts";
import { keepSize, lastSizeOf } from "./last-size.ts";
import { sizingOf } from "./sizing.ts";

const speedOf = (ms: number, more: Partial<Speed> = {}) => ({
  latencyMs: ms,
  costMs: ms,
  setupMs: 0,
  slowdown: 1,
  ...more,
});

test("the CPU time decides, whatever a busy machine does to the response times", () => {
  expect(sizingOf(speedOf(12, { cpuMs: 4 }))).toMatchObject({ name: "full", workMs: 4 });
  expect(sizingOf(speedOf(42, { cpuMs: 4 }))).toMatchObject({ name: "full", workMs: 4 });
  expect(sizingOf(speedOf(12, { cpuMs: 30 }))).toMatchObject({ name: "medium", workMs: 30 });
});

test("requests that queue for one worker make a run small without using the CPU", () => {
  expect(sizingOf(speedOf(200, { cpuMs: 2 }))).toMatchObject({ name: "small", workMs: 200 });
});

test("a service keeps the size of its last run while its measurements differ by less than a factor of two", () => {
  const ms = fc.double({ min: 1, max: 300, noNaN: true });
  const noise = fc.double({ min: 0.51, max: 1.99, noNaN: true });
  const property = fc.property(ms, fc.option(ms), noise, (costMs, cpuMs, factor) => {
    const at = (times: number) => speedOf(costMs * times, cpuMs === null ? {} : { cpuMs: cpuMs * times });
    const { name } = sizingOf(at(1));
    expect(sizingOf(at(factor), { last: name }).name).toBe(name);
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});

test("a service that has become much faster or slower gets its new size", () => {
  expect(sizingOf(speedOf(3), { last: "medium" })).toMatchObject({ name: "full", by: "measurement" });
  expect(sizingOf(speedOf(200), { last: "medium" })).toMatchObject({ name: "small", by: "measurement" });
});

test("the target file wins, and the output proposes its line only near a limit", () => {
  const run = { size: { seed: 1, rounds: 5, samples: 2, concurrency: 50 }, timeoutMs: 10_000 };
  const textOf = (ms: number, earlier = {}) =>
    loadText(speedOf(ms), { ...run, sizing: sizingOf(speedOf(ms), earlier) });
  expect(textOf(3)).toBe("run size: up to 50 duplicates at once, 5 rounds, timeout 10 s");
  expect(textOf(14)).toContain("to keep this one, add `size: full`");
  expect(textOf(14, { declared: "small" })).toMatch(/^run size small, as the target file says: .* timeout 10 s$/);
});

test("each target file has its own last size", async () => {
  const home = await mkdtemp(join(tmpdir(), "idemproof-sizes-"));
  vi.stubEnv("XDG_CACHE_HOME", home);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await rm(home, { recursive: true });
  });
  const targetIn = (directory: string) => ({ directory, file: { name: "shop", operations: {} } }) as Target;
  await keepSize(targetIn("one"), "medium");
  expect(await lastSizeOf(targetIn("one"))).toBe("medium");
  expect(await lastSizeOf(targetIn("other"))).toBeUndefined();
});
