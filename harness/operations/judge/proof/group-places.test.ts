import { expect, test } from "vitest";
import { provedRun } from "../../../api/judge/judge-run.ts";
import { eventsOfGroup, groupOf, type TrialSketch } from "../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { RelatedMeasure } from "../../../model/run/related.ts";

const MAIL = "POST /send at mail";
const rows = (place: string): RelatedMeasure => ({ source: "table", kind: "count", place, traits: ["named"] });

test("the proof of a group covers its rows, sums, and calls", () => {
  const measures = {
    orders: rows("orders"),
    notes: rows("notes"),
    "wallets.tokens": { ...rows("wallets"), kind: "step", column: "tokens" },
    [MAIL]: { ...rows(MAIL), source: "call" },
    texts: { ...rows(MAIL), source: "call", kind: "value", column: "texts" },
  } as const;
  // Each member sends a mail of its own.
  const trialOf = (kind: TrialSketch[0], sent: string): TrialSketch => {
    const members = [...new Set(sent.split(" "))].sort();
    const mails = { [MAIL]: members.length, texts: members.join(", ") };
    return [kind, sent, sent === "" ? {} : { orders: 1, notes: 1, "wallets.tokens": 900, ...mails }];
  };
  const clean = ["", "a", "b", "a b"].map((sent) => trialOf("clean", sent));
  const trials = [
    ...clean,
    trialOf("order", "b a"),
    ...["a a", "b b", "a b a b"].map((sent) => trialOf("repeat", sent)),
  ];
  const rules = { count: [], ignore: ["notes"], queried: [], records: [] };
  const history = historyOf(eventsOfGroup(groupOf({ kind: "same", measures, rules }, trials)));
  const { proof = [] } = provedRun(history);
  expect(proof.map(({ name, second, missing }) => `${name} ${second} ${missing}`)).toEqual([
    "orders fails fails",
    "notes excused excused",
    "wallets.tokens fails fails",
    `${MAIL} fails fails`,
  ]);
});
