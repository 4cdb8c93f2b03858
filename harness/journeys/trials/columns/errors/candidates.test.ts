import { expect, test } from "vitest";
import { linesOf, sketchedHandler } from "../../../../dev/testing/handler-sketch.ts";
import { toPlay } from "../../../plans/planned-trial.ts";
import { deadlockTrials, earlySuccessTrials, errorTrials, lostCommitTrials } from "./candidates.ts";
import { fateOfWrite } from "./step-errors.ts";

const errorsOf = (...parts: string[]) => linesOf(errorTrials(sketchedHandler(parts.join(", "))));

test("each statement gets an error, however many there are", () => {
  const reads = Array.from({ length: 60 }, (_, at) => `select t${at}`);
  expect(errorsOf("update a", ...reads, "commit a").filter((one) => !one.includes(":"))).toHaveLength(62);
});

test("a call fails and loses its reply, and each commit loses its reply", () => {
  const handler = sketchedHandler("insert a, autocommit a, call bank, update b, commit b");
  expect([errorTrials, lostCommitTrials, earlySuccessTrials].map((plan) => linesOf(plan(handler)))).toEqual([
    [
      "a refused write to a",
      "a failed call to bank",
      "a lost reply to its call to bank",
      "a refused write to b",
      "a refused commit of b",
    ],
    ["a lost reply to its commit of a", "a lost reply to its commit of b"],
    ["before a failed call to bank", "before a refused write to b", "before a refused commit of b"],
  ]);
});

test("middle-of-loop keeps two first turns and the last, and needs a longer loop inside a transaction", () => {
  const loop = Array(6).fill("select a");
  expect(errorsOf(...loop).map((one) => one.endsWith("middle-of-loop"))).toEqual([
    false,
    false,
    true,
    true,
    true,
    false,
  ]);
  expect(String([errorsOf(...loop.slice(1)), errorsOf("update b", ...loop)])).not.toContain("middle-of-loop");
});

test("script-of-queue holds for a script in a job, and not for one of the handler", () => {
  expect(errorsOf("eval, job, eval").map((one) => one.endsWith("script-of-queue"))).toEqual([false, true]);
});

test("fails-with-statement needs a statement that can write other tables", () => {
  const fateOf = (text: string) => fateOfWrite("totals", sketchedHandler(text).points);
  expect(["update totals", "insert view", "select totals, insert a"].map(fateOf)).toMatchObject([
    "named",
    { id: "fails-with-statement" },
    undefined,
  ]);
});

test("an implicit commit gets no deadlock of its own", () => {
  const points = sketchedHandler("select a, update b, autocommit b").points.map((one) => ({
    ...one,
    mayDeadlock: true,
  }));
  expect(toPlay(deadlockTrials({ member: "A", points }))).toHaveLength(2);
});

test("a write that lasts without a commit loses its reply too", () => {
  const points = sketchedHandler("set a").points.map((one) => ({ ...one, isDurable: true }));
  expect(toPlay(lostCommitTrials({ member: "A", points }))).toHaveLength(1);
});
