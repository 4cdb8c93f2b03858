import { expect, test } from "vitest";
import { eventsOfGroup, groupOf } from "../../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { RelatedMeasure, RelatedTrial } from "../../../../model/run/related.ts";
import { invariants } from "../../invariants/list.ts";
import { judge } from "../../judge.ts";

type Values = RelatedTrial["values"];

function measureOf(name: string): RelatedMeasure {
  const [place = "", column] = name.split(".");
  return { source: "table", place, traits: ["named"], kind: column ? "value" : "count", ...(column && { column }) };
}

/**
 * Returns the harms and questions for a click, given its state after one request, after a repeat, and after a fault.
 */
function findingsOf(once: Values, repeated: Values, faulted: Values): readonly unknown[] {
  const measures = Object.fromEntries(Object.keys(once).map((name) => [name, measureOf(name)]));
  const group = groupOf({ kind: "once", members: ["a"], measures }, [
    ["clean", "", {}],
    ["clean", "a", once],
    ["repeat", "a a", repeated],
    ["fault", "a", faulted, { fault: { id: "write-refused", member: "a", place: "t1" } }],
  ]);
  const judged = judge(historyOf(eventsOfGroup(group)), invariants);
  const harms = judged.invariants.flatMap((one) => one.violations.map(({ violation }) => violation.harm));
  return [...harms, ...(judged.history.watchedTables?.warnings.map(({ name }) => `${name}?`) ?? [])];
}

const rows = (states: string): Values => ({ t1: states.split(", ").length, "t1.status": states });

test("without a key, a row that says it has failed may stand beside the effect", () => {
  expect(findingsOf(rows("paid"), rows("paid"), rows("failed, paid"))).toEqual([]);
});

test.each(["failed, paid, paid", "failed, failed", "failed", "paid, retried"])("the rows %s are no pass", (states) => {
  expect(findingsOf(rows("paid"), rows("paid"), rows(states))).not.toEqual([]);
});

test("a log of each click that a fault has cut short raises a question, and is no failure under any name", () => {
  const logged = (clicks: number, statuses: number): Values => ({ ...rows("paid"), t2: clicks, "t2.c1": statuses });
  expect(findingsOf(logged(1, 200), logged(2, 609), rows("paid"))).toEqual(["t2?"]);
  expect(findingsOf(logged(1, 200), logged(2, 609), logged(1, 409))).toEqual(["t2?", "t2.c1?"]);
});

test("a failed row with an amount raises a question, because a ledger may add it up", () => {
  const paid = { ...rows("paid"), "t1.c1": 900 };
  expect(findingsOf(paid, paid, { ...rows("failed, paid"), "t1.c1": 1800 })).toEqual(["t1?"]);
});

test("after a fault, a larger number in a new row is a second effect only if it has the name of one", () => {
  const findings = (name: string) => findingsOf({ t1: 1, [name]: 4 }, { t1: 1, [name]: 4 }, { t1: 1, [name]: 8 });
  expect(findings("t1.priority")).toEqual(["t1.priority?"]);
  expect(findings("t1.amount")).toEqual(["twice"]);
});
