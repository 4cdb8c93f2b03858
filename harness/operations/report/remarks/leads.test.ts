import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { disagreementsIn } from "../../../dev/testing/disagreements.ts";
import { answer, effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Judgement } from "../../../model/judging/judgement.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { nextSteps } from "../../../report/reporters/gaps/next-steps.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";

const FIRST = answer(201, { id: 1 });
const judged = (sketch: HistorySketch): Judgement => judge(historyOf(sketch.events()), invariants);

const changed = (second: Outcome): Judgement =>
  judged(
    new HistorySketch()
      .contract({ mismatch: "undocumented", fingerprint: "undocumented" })
      .attempt({}, 0, 20, FIRST)
      .attempt({ payload: { kind: "changed", field: "/zip" } }, 30, 50, second)
      .books([effect("op")]),
  );

test("another payload that got the first response is the first next step", () => {
  const report = reportOf(changed(FIRST));
  expect(nextSteps(report)[0]).toBe(
    "a used key with another /zip got the first response → contract.mismatch: [422] makes this a failure",
  );
  expect(report.summary?.["wrong-answer"].state).toBe("partial");
  expect(disagreementsIn(changed(FIRST))).toEqual([]);
  expect(reportOf(changed(answer(422))).watched?.leads).toBeUndefined();
});

test("a run that has found a wrong response offers no line that makes one a failure", () => {
  const report = reportOf(changed(FIRST));
  const summary = report.summary && {
    ...report.summary,
    "wrong-answer": { state: "inconclusive" as const, scenarios: ["other-payload-in-flight"], questions: [] },
  };
  expect(nextSteps({ ...report, summary }).join()).not.toContain("makes this a failure");
});

test("a key that failed at every retry is the first next step", () => {
  const retried = (last: number): HistorySketch =>
    new HistorySketch()
      .contract({ leaseMs: "undocumented" })
      .attempt({ persistent: true }, 0, 10, answer(500))
      .attempt({ persistent: true }, 4_000, 4_010, answer(last));
  expect(nextSteps(reportOf(judged(retried(500))))[0]).toMatch(/^1 key still got 500 at the last retry → patienceMs/);
  expect(reportOf(judged(retried(201))).watched?.leads).toBeUndefined();
});

test("effects get no tick while a counted table could not be checked", () => {
  const judgement = changed(answer(422));
  const stateWith = (blindSpots: readonly string[]) => {
    const watchedTables = {
      tables: ["orders"],
      omitted: blindSpots,
      footprints: [],
      gaps: {},
      warnings: [],
      blindSpots,
    };
    const watched = { ...judgement, history: { ...judgement.history, watchedTables } };
    expect(disagreementsIn(watched)).toEqual([]);
    return reportOf(watched).summary?.twice.state;
  };
  expect([stateWith([]), stateWith(["parcels was not checked"])]).toEqual(["held", "inconclusive"]);
});
