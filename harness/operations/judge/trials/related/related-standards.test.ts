import { expect, test } from "vitest";
import { eventsOfGroup, groupOf, type TrialSketch } from "../../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { RelatedMeasure } from "../../../../model/run/related.ts";
import type { TableRules } from "../../../../model/run/writes.ts";
import { invariants } from "../../invariants/list.ts";
import { judge } from "../../judge.ts";

const ROWS: RelatedMeasure = { source: "table", kind: "count", place: "bonus", traits: ["named"] };
const PLANS = [
  ...["a", "b", "a b", "a", "b", "a b"].map((sent) => ["clean", sent] as const),
  ...["b a", "b a"].map((sent) => ["order", sent] as const),
];

/** `found` has the value of the measure in each trial of `PLANS`. */
function outcomeOf(measure: RelatedMeasure, found: readonly (number | string)[], lists: Partial<TableRules> = {}) {
  const measures = { orders: { ...ROWS, place: "orders" }, bonus: measure };
  const rules = { count: [], ignore: [], queried: [], records: [], ...lists };
  const trials = PLANS.map(([kind, sent], at): TrialSketch => [kind, sent, { orders: 1, bonus: found[at] ?? 0 }]);
  const group = groupOf({ kind: "same", measures, rules }, [["clean", "", {}], ...trials]);
  const judged = judge(historyOf(eventsOfGroup(group)), invariants);
  const harms = judged.invariants.flatMap(({ violations }) => violations.map(({ violation }) => violation.harm));
  const lines = judged.history.watchedTables?.warnings.flatMap(({ choices }) => choices.map(({ line }) => line));
  return [...new Set(harms), ...(lines ?? [])];
}

test("a row that one of two equal trials lacks raises a question, which each line answers", () => {
  const found = [0, 1, 1, 1, 1, 1, 1, 1];
  expect(outcomeOf(ROWS, found)).toEqual(["count", "sometimes", "ignore"].map((list) => `tables.${list}: [bonus]`));
  expect(outcomeOf(ROWS, found, { count: ["bonus"] })).toEqual(["lost"]);
  expect(outcomeOf(ROWS, found, { sometimes: ["bonus"] })).toEqual([]);
  expect(outcomeOf(ROWS, found, { ignore: ["bonus"] })).toEqual([]);
});

test("a second row fails where the first may be missing, also if no clean trial has one", () => {
  expect(outcomeOf(ROWS, [0, 1, 1, 1, 1, 1, 2, 0], { sometimes: ["bonus"] })).toEqual(["twice"]);
  expect(outcomeOf(ROWS, [0, 0, 0, 0, 0, 0, 2, 1], { sometimes: ["bonus"] })).toEqual(["twice"]);
});

test("an amount that most trials have is lost in the others, and a rare one raises a question", () => {
  const sum = { ...ROWS, kind: "step" } as const;
  expect(outcomeOf(sum, [0, 50, 50, 50, 50, 50, 50, 50])).toEqual(["lost"]);
  expect(outcomeOf(sum, [50, 0, 0, 0, 0, 0, 0, 0])).toContain("tables.sometimes: [bonus]");
});

test("a call that one of two equal trials lacks is lost if it moves money", () => {
  const call = { ...ROWS, source: "call", place: "POST /send at mail" } as const;
  const found = [0, 1, 1, 1, 1, 1, 1, 1];
  expect(outcomeOf(call, found)).toEqual(
    ["required", "optional", "safe"].map((key) => expect.stringContaining(`${key}: ["POST /send"]`)),
  );
  expect(outcomeOf({ ...call, traits: ["money"] }, found)).toEqual(["lost"]);
});

test("an id differs between equal trials, and a doubled amount is no id", () => {
  const column = { ...ROWS, kind: "value", place: "orders", column: "x" } as const;
  expect(outcomeOf(column, [4, 5, 6, 8, 10, 11, 12, 13])).toEqual([]);
  expect(outcomeOf(column, [100, 50, 50, 50, 50, 50, 50, 50])).toEqual(["twice"]);
});

test("a row that most trials have is lost in the others, also if a clean trial lacks it", () => {
  expect(outcomeOf(ROWS, [0, 1, 1, 1, 1, 1, 0, 1])).toEqual(["lost"]);
});

test("a row that no clean trial has raises a question", () => {
  const found = [0, 0, 0, 0, 0, 0, 1, 0];
  expect(outcomeOf(ROWS, found)).toContain("tables.sometimes: [bonus]");
  expect(outcomeOf(ROWS, found, { sometimes: ["bonus"] })).toEqual([]);
});
