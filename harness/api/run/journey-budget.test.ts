import { afterEach, expect, test, vi } from "vitest";
import { progressOn } from "../terminal/progress.ts";
import { FailureWatch } from "./failure-watch.ts";
import { beginProgress } from "./journey-budget.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

/** A run without a failure, whose service has taken 40 s to build and start. */
function startedRun(hasBase: boolean) {
  vi.stubEnv("IDEMPROOF_VERBOSE", "0");
  vi.useFakeTimers({ toFake: ["performance", "setInterval", "clearInterval"] });
  const lines: string[] = [];
  const progress = progressOn({ columns: 80, write: (text) => lines.push(text.trim()) });
  const watch = new FailureWatch({ bail: false, failOnLimits: false, known: undefined, hasBase }, progress);
  vi.advanceTimersByTime(40_000);
  return { lines, ...beginProgress(progress, watch) };
}

test.each([
  [true, "50 % done, about 10 s left, or 60 s if the base must run"],
  [false, "50 % done, about 10 s left"],
])("the time left includes a base that only a question may start (with a base: %s)", (hasBase, line) => {
  const { lines, tell, countWith } = startedRun(hasBase);
  countWith?.(() => ({ done: 9, left: 9, routes: { done: 0, all: 2 }, leftMs: 10_000 }));
  tell("races: POST /orders", "races");
  expect(lines).toEqual([line]);
});

test.each([
  ["baselines", "finding the requests that write"],
  ["saved trials", "playing trials"],
])("a run that counts no cells, such as that of a base, names its phase %s", (phase, line) => {
  const { lines, tell } = startedRun(false);
  tell("POST /orders", phase);
  expect(lines).toEqual([line]);
});
