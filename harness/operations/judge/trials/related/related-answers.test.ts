import { describe, expect, test } from "vitest";
import { eventsOfGroup, groupOf, type TrialSketch } from "../../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { RelatedGroup, RelatedMeasure, RelatedTrait } from "../../../../model/run/related.ts";
import { invariants } from "../../invariants/list.ts";
import { judge } from "../../judge.ts";
import { relatedFootprints, relatedTables } from "./related-footprints.ts";

const MAIL = "POST /send at mail";
const rows = (place: string): RelatedMeasure => ({ source: "table", kind: "count", place, traits: ["named"] });

/** Returns the harms and the suggested answers to questions, or the verdict if there are none. */
function outcomeOf(group: RelatedGroup): string {
  const judged = judge(historyOf(eventsOfGroup(group)), invariants);
  const harms = judged.invariants.flatMap((one) => one.violations.map(({ violation }) => violation.harm));
  const lines = judged.history.watchedTables?.warnings.flatMap(({ choices }) => choices.map(({ line }) => line)) ?? [];
  return [...new Set([...harms, ...lines])].join("; ") || judged.result;
}

describe("a scheduled run that also mails if nothing is due", () => {
  const runOf = (traits: readonly RelatedTrait[], idle: number, once: number, twice: number, facts = {}) =>
    groupOf(
      { kind: "scheduled", members: ["a"], measures: { [MAIL]: { ...rows(MAIL), source: "call", traits } }, ...facts },
      [
        ["clean", "", {}],
        ["clean", "a", { [MAIL]: once }],
        ["idle", "a", { [MAIL]: idle }],
        ["repeat", "a a", { [MAIL]: twice }],
      ],
    );

  test("the question has a line for an effect, and with that line the run fails", () => {
    expect(outcomeOf(runOf([], 2, 2, 4))).toMatch(/required: \["POST \/send"\].*safe: /);
    expect(outcomeOf(runOf(["required"], 2, 2, 4))).toBe("twice");
  });

  test("a required route may carry the summary of each run, and no more", () => {
    expect(outcomeOf(runOf(["required"], 1, 3, 4))).toBe("pass");
    expect(outcomeOf(runOf(["required"], 1, 3, 5))).toBe("twice");
  });

  test("a setup that adds no row and makes nothing due is named, with its fix", () => {
    const obstaclesOf = (idle: number) =>
      relatedFootprints([runOf([], idle, 2, 2, { hasEqualSetups: true })]).obstacles;
    expect(obstaclesOf(2)).toEqual([expect.stringMatching(/`setup` added no row.*\$\{operation\}/)]);
    expect(obstaclesOf(0)).toEqual([]);
    const blind = relatedTables([runOf([], 0, 0, 0, { hasEqualSetups: true })]);
    expect(blind.blindSpots).toEqual([expect.stringContaining("`setup` added no row")]);
  });
});

test("a webhook must not add again what its setup has added", () => {
  const measures = { t1: rows("t1"), t2: { ...rows("t2"), kind: "step", column: "c1" }, t3: rows("t3") } as const;
  const setup = { t1: 1, t2: 1500 };
  const outcome = (values: TrialSketch[2]) =>
    outcomeOf(
      groupOf({ kind: "same", members: ["a"], measures }, [
        ["clean", "", setup],
        ["clean", "a", values],
        ["repeat", "a a", values],
      ]),
    );
  expect(outcome(setup)).toBe("pass");
  expect(outcome({ ...setup, t3: 1 })).toBe("pass");
  expect(outcome({ t1: 1, t2: 3000 })).toBe("twice");
  expect(outcome({ t1: 1, t2: 1450 })).toContain("tables.count: [t2.c1]");
});

test("a text that moves on with the clock raises no question, and one that comes back does", () => {
  const measures = { t1: rows("t1"), t2: rows("t2"), "t1.c1": { ...rows("t1"), kind: "value", column: "c1" } } as const;
  const outcome = (texts: string) => {
    const plans = ["clean ", "clean ", "clean a", "clean a", "repeat a a", "at-once a a", "clean a"];
    const trials = plans.map((plan, at): TrialSketch => {
      const [kind, ...sent] = plan.trim().split(" ");
      const values = { t1: 1, "t1.c1": texts.charAt(at), ...(sent.length > 0 && { t2: 1 }) };
      return [kind as TrialSketch[0], sent.join(" "), values];
    });
    return outcomeOf(groupOf({ kind: "once", members: ["a"], measures }, trials));
  };
  expect(outcome("AAAABCD")).toBe("pass");
  expect(outcome("AABABBB")).not.toBe("pass");
});
