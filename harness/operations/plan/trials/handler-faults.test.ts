import { expect, test } from "vitest";
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../../model/run/trial-steps.ts";
import { faultTrials } from "./handler-faults.ts";

const write = (place: string, nth = 1): HandlerPoint => ({ kind: "write", place, statement: { name: place, nth } });
const commit = (place: string, isImplicit = false): HandlerPoint => ({
  kind: "commit",
  place,
  statement: { name: `commit of ${place}`, nth: 1 },
  isImplicit,
});

function wordsFor(points: readonly HandlerPoint[]) {
  return faultTrials(trialOf("clean", inTurn(["paid"])), () => points).map(({ words }) => words);
}

test("a handler with one transaction gets each write and its commit refused, and one kill", () => {
  expect(wordsFor([write("inbox"), write("credits"), commit("credits")])).toEqual([
    "paid with a refused write to inbox",
    "paid with a refused write to credits",
    "paid with a refused commit of credits",
    "paid with a kill before its commit of credits",
  ]);
});

test("a handler is killed in each gap between two effects, and each of its calls fails", () => {
  const mail = { kind: "call", place: "POST /send" } as const;
  const lookup = { kind: "lookup", place: "GET /orders" } as const;
  expect(wordsFor([lookup, write("inbox"), commit("inbox", true), mail, write("sent"), commit("sent", true)])).toEqual([
    "paid with a failed call to GET /orders",
    "paid with a refused write to inbox",
    "paid with a failed call to POST /send",
    "paid with a refused write to sent",
    "paid with a kill after its commit of inbox",
    "paid with a kill before its commit of sent",
  ]);
});

test("a loop is refused at its first and its last turn", () => {
  const plans = faultTrials(trialOf("clean", inTurn(["paid"])), () => [1, 2, 3, 4].map((nth) => write("items", nth)));
  expect(plans.map(({ steps }) => steps[0])).toMatchObject(
    [1, 4].map((nth) => ({ fault: { at: { statement: { nth } } } })),
  );
});

test("a fault keeps the other steps and the story of its sequence", () => {
  const sequence = trialOf("clean", inTurn(["order", "paid", "ended"]), { story: "renewal" });
  expect(faultTrials(sequence, (member) => (member === "paid" ? [write("plans")] : []))).toMatchObject([
    { kind: "fault", story: "renewal", words: "order, then paid with a refused write to plans, then ended" },
  ]);
});
