import { expect, test } from "vitest";
import { linesOf, sketchedHandler } from "../../../../dev/testing/handler-sketch.ts";
import { killTrials } from "./candidates.ts";

const killsOf = (text: string, facts = {}, isQuick = true) =>
  linesOf(killTrials(sketchedHandler(text), isQuick, { isOnce: false, stops: new Set(), records: [], ...facts }));

test("kill-before-any-effect and kill-as-lost-response spare no kill between two commits", () => {
  expect(killsOf("commit a, commit b")).toEqual([
    "a kill before its commit of a: kill-before-any-effect",
    "a kill before its commit of b",
    "a kill after its commit of b: kill-as-lost-response",
  ]);
  expect(killsOf("commit a", { isOnce: true })).toContain("a kill after its commit of a");
  expect(String(killsOf("commit a, commit b", {}, false))).not.toContain(":");
});

test("kill-after-only-commit: a kill cannot split a request with one commit", () => {
  const plans = killTrials(sketchedHandler("commit a"), true, { isOnce: false, stops: new Set(), records: [] });
  expect(plans.map(({ settledBy }) => settledBy?.state)).toEqual(["impossible", "impossible"]);
});

test("kill-as-error does not hold beside a call, or in a job", () => {
  const stops = new Set([1]);
  expect(killsOf("commit a, commit b", { stops })).toContain("a kill before its commit of b: kill-as-error");
  expect(killsOf("commit a, call bank", { stops }).slice(1)).toEqual([
    "a kill before its call to bank",
    "a kill after its call to bank",
  ]);
  expect(killsOf("commit a, job, commit b", { stops })).toContain("a kill before its background commit of b");
});

test("kill-at-records does not hold for a request with a key", () => {
  expect(killsOf("commit a, commit log", { records: ["log"] })).toContain(
    "a kill before its commit of log: kill-at-records",
  );
  expect(killsOf("commit a, commit log", { records: ["log"], isOnce: true })).toContain(
    "a kill before its commit of log",
  );
});

test("the retry of a job's call must survive a kill", () => {
  expect(killsOf("commit a, job, call mail")).toContain("a failed background call to mail and a kill before the retry");
});

test.for([[["log", "orders"]], [["orders", "log"]], [[]]] as [string[]][])(
  "kill-at-records does not hold for a commit of %j",
  ([commits]) => {
    const points = sketchedHandler("commit a, commit b").points.map((one) => ({ ...one, commits }));
    const plans = killTrials({ member: "A", points }, true, { isOnce: false, stops: new Set(), records: ["log"] });
    expect(linesOf(plans)).toContain("a kill before its commit of b");
  },
);
