import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { eventsOfGroup, groupOf, type TrialSketch } from "../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";

test("a status that went back leads its cause, although a wrong number needs fewer messages", () => {
  const site = { source: "table", place: "plans", traits: ["named"] } as const;
  const measures = {
    plans: { ...site, kind: "count" },
    "plans.status": { ...site, kind: "value", column: "status" },
    "plans.seats": { ...site, kind: "value", column: "seats" },
  } as const;
  const plan = (status: string, seats: number) => ({ plans: 1, "plans.status": status, "plans.seats": seats });
  const clean: readonly TrialSketch[] = [
    ["clean", "", {}],
    ["clean", "a", plan("active", 5)],
    ["clean", "a b", plan("canceled", 3)],
  ];
  const late: readonly TrialSketch[] = [
    ["order", "b a", plan("canceled", 5)],
    ["order", "b b a", plan("active", 3)],
  ];
  const group = groupOf({ kind: "inOrder", measures }, [...clean, ...clean, ...late]);
  const report = reportOf(judge(historyOf(eventsOfGroup(group)), invariants));
  const violations = report.invariants.flatMap((one) => one.violations);
  expect(violations).toHaveLength(2);
  expect(violations.find(({ id }) => id === report.causes?.[0]?.violation)?.actual).toBe('plans.status: "active"');
});
