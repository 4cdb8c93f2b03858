import { expect, test } from "vitest";
import { HistorySketch, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { RelatedGroup, RelatedTrial } from "../../../model/run/related.ts";
import { invariants } from "../invariants/list.ts";
import { judge } from "../judge.ts";

/** The result of the user's query after each clean trial, keyed by the messages that the trial sends. */
const CLEAN = { same: { "": 0, a: 1, b: 1, "a b": 1 }, inOrder: { "": 0, a: 10, b: 20, "a b": 20 } };

/** The result of an invariant after a trial that sends `b` before `a`. */
function resultOf(id: string, kind: keyof typeof CLEAN, reversed: RelatedTrial["kind"], found: number) {
  const trialOf = (words: string, value: number, of: RelatedTrial["kind"]): RelatedTrial => ({
    reference: words,
    kind: of,
    sent: words.split(" ").filter(Boolean),
    words,
    values: { shown: value },
    refused: {},
    isUnfinished: false,
  });
  const clean = Object.entries(CLEAN[kind]).map(([words, value]) => trialOf(words, value, "clean"));
  const group: RelatedGroup = {
    name: "group",
    kind,
    members: ["a", "b"],
    measures: {
      shown: { source: "query", kind: kind === "same" ? "count" : "value", place: "effects", traits: ["named"] },
    },
    trials: [...clean, ...clean, trialOf("b a", found, reversed)],
    rules: { count: [], ignore: [], queried: [], records: [] },
    tables: [],
    dependencies: [],
    queries: ["effects"],
    ignoredFields: null,
    omitted: [],
    obstacles: [],
    isQuiet: true,
  };
  const sketch = new HistorySketch().withoutGroundTruth().attempt({ operation: "b a" }, 0, 20);
  const events = sketch
    .events()
    .map((event): Event => (event.type === "run" ? { ...event, run: { ...event.run, isRelated: true } } : event))
    .toSpliced(-2, 0, { type: "related", at: 30_000, scenario: SCENARIO, group });
  return judge(historyOf(events), invariants).invariants.find(({ invariant }) => invariant.id === id)?.result;
}

test.each([
  ["same-fact-counts-once", "same", "order", 1, 2],
  ["any-order-same-state", "inOrder", "order", 20, 10],
  ["equal-times-same-state", "inOrder", "equal-times", 20, 10],
] as const)("%s holds only if a reversed trial ends like the clean one", (id, kind, trial, right, wrong) => {
  expect(resultOf(id, kind, trial, right)).toBe("pass");
  expect(resultOf(id, kind, trial, wrong)).toBe("fail");
});
