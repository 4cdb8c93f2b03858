import { expect, test } from "vitest";
import { group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import { countedTrials } from "./counted-trials.ts";
import { reviewTrial } from "./route-judge.ts";

const order = () => row("orders", { total: "30" });
const CLEAN = { A201: [order()] };
const brokenRules = [{ rule: "no-debt", count: 1, rows: [{ id: "7" }] }];

function wrongAfter(orders: number, end: object): readonly string[] {
  return reviewTrial(group(CLEAN, KEYED), played("A201 A201", Array.from({ length: orders }, order), {}, end)).wrong;
}

test("a broken rule fails a trial that ends as its baseline does", () => {
  expect(wrongAfter(1, {})).toEqual([]);
  expect(wrongAfter(1, { brokenRules })).toEqual(["rule no-debt: broken"]);
});

test("a broken rule does not rename a failure that the trial has anyway", () => {
  expect(wrongAfter(2, { brokenRules })).toEqual(["orders: extra"]);
});

test("only a rule can fail a clean sequence", () => {
  expect(wrongAfter(2, { isOfRules: true })).toEqual([]);
  expect(wrongAfter(2, { isOfRules: true, brokenRules })).toEqual(["rule no-debt: broken"]);
});

test("a rule does not count after a mock has guessed a response", () => {
  expect(wrongAfter(1, { brokenRules, unknownCall: { site: "GET /charges at bank", line: "" } })).toEqual([]);
});

test("a broken rule counts only in a second play that awaits no recovery", () => {
  const countOf = (end: object) =>
    countedTrials(group(CLEAN, KEYED, [played("A201", [order()], {}, { brokenRules, ...end })])).length;
  expect([{}, { isSecondPlay: true }, { isSecondPlay: true, slowPoll: "a sweep" }].map(countOf)).toEqual([0, 1, 0]);
});
