import { expect, test } from "vitest";
import type { Trial } from "../../../service/sending/trial.ts";
import { Measures } from "./measures.ts";

/** Returns what the history stores for a column that is named like a secret. `numbers` has its value in each trial. */
function keptOf(numbers: readonly number[]): readonly unknown[] {
  const measures = new Measures();
  const facts = { isHours: false, isMessageId: false, isEnvelope: false, isSubstance: true };
  const trials = numbers.map((hidden) => {
    const trial = {} as Trial;
    const cells = new Map([["token", { ...facts, value: `#${hidden}`, hidden }]]);
    measures.addRow(trial, { source: "table", place: "wallets" }, cells);
    return trial;
  });
  return [...new Set(trials.map((trial) => measures.valuesOf(trial)["wallets.token"]))];
}

test("a sum with the name of a secret keeps its numbers", () => {
  expect(keptOf([70, 70, 140, 140, 140, 140])).toEqual([70, 140]);
});

test("a number that never changes, or that each object has for itself, stays hidden", () => {
  expect(keptOf([7, 7, 7, 7, 7, 7])).toEqual(["#7"]);
  expect(keptOf([1, 1, 1, 4, 5, 6])).toEqual(["#1", "#4", "#5", "#6"]);
});

test("the numbers of several rows are kept beside their sum", () => {
  const [measures, trial] = [new Measures(), {} as Trial];
  const site = { source: "table", kind: "value", place: "entries", column: "amount" } as const;
  for (const amount of [300, 100]) measures.add(trial, site, amount);
  expect(measures.valuesOf(trial)).toEqual({ "entries.amount": 400, "entries.amount by row": "100, 300" });
  expect(measures.all["entries.amount by row"]?.traits).toEqual(["by-row"]);
});
