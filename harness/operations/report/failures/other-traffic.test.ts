import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { toldCauses } from "../../../report/reporters/failures/told-causes.ts";
import { findingsOf } from "../../../report/reporters/findings.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";
import { leadsInTraffic } from "./causes.ts";
import { otherRequestsOf } from "./other-traffic.ts";

/** Judges a run in which a retry takes effect again while `others` further requests are in flight. */
function judged(others: number, passesAlone: boolean) {
  const names = Array.from({ length: others }, (_, at) => `other-${at}`);
  const sketch = new HistorySketch()
    .attempt({}, 0, 10, answer(201, { id: "1" }))
    .attempt({}, 30, 40, answer(201, { id: "2" }));
  for (const id of names) sketch.attempt({ operation: id, key: id }, 20, 50, answer(201, { id }));
  sketch.books([effect("op", { id: "1" }), effect("op", { id: "2" }), ...names.map((id) => effect(id, { id }))]);
  const result = { invariant: "at-most-one-effect", key: "key", attempt: "a1", tries: 8, reason: "It passed." };
  const alone = passesAlone ? [{ type: "minimised", at: 0, result } as const] : [];
  const events = sketch
    .events()
    .map((one) => (one.type === "run" ? { ...one, run: { ...one.run, outlivesRun: true as const } } : one));
  return judge(historyOf([...events, ...alone]), invariants);
}

test("only a failure beside much other traffic is repeated alone", () => {
  expect([6, 2].map((others) => leadsInTraffic(judged(others, false)).length > 0)).toEqual([true, false]);
});

test("a failure that passes alone names the other traffic, and its script sends that too", () => {
  const report = reportOf(judged(6, true));
  expect(findingsOf(report)[0]?.trial).toContain("6 requests with other keys were in flight");
  expect(toldCauses(report)[0]?.lead.script).toEqual(
    expect.objectContaining({ text: expect.stringContaining("others: 6,") }),
  );
});

test.each([
  [6, false],
  [2, true],
])("%i other requests are not blamed if passing alone is %s", (others, passesAlone) => {
  expect(findingsOf(reportOf(judged(others, passesAlone)))[0]?.trial).toBe("one request at a time for this key");
});

test("at a URL, the requests of another stage are other traffic too", () => {
  const judgement = judged(6, false);
  const scenarios = judgement.history.scenarios.flatMap((one) => [
    { ...one, attempts: [] },
    { ...one, scenario: { ...one.scenario, id: "beside", stage: "faulty-1" as const } },
  ]);
  expect(leadsInTraffic(judgement).map((lead) => otherRequestsOf(lead, { ...judgement.history, scenarios }))).toContain(
    6,
  );
});
