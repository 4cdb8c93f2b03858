import { expect, test } from "vitest";
import { judgeRun } from "../../api/judge/judge-run.ts";
import { joined, reasonsOfShard } from "../../api/merge/joined-judgement.ts";
import { reportOf } from "../../api/reports/run-report.ts";
import { readableReport } from "../../cli/output/run-reports.ts";
import { HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import { runSummaryOf } from "../../report/reporters/run-summary.ts";

/** Judges a run in which `--since` has selected no route. */
function judged(isNew: boolean) {
  const selection = { ref: "main", base: "abc", changed: [], unchanged: ["POST /pay"], unreached: [] };
  const unreached = [{ route: "POST /refunds", isNew }];
  const added: Event[] = [
    { type: "routes", at: 0, list: { from: "source", count: 2, unreached, journey: "smoke", gaps: [] } },
    { type: "selected", at: 0, journey: "smoke", selection, withoutRoute: [] },
  ];
  return judgeRun(historyOf(new HistorySketch().events().toSpliced(1, 0, ...added)));
}

test.each([
  [true, 3, /--since selected no route.*question: POST \/refunds is new.*POST \/refunds: untested.*\nINCONCLUSIVE/s],
  [false, 0, /1 of the service's 2 writing routes \(an estimate from its source\)\nSKIP/],
] as const)("without a selected route, only a new route is a question (new: %s)", (isNew, exitCode, text) => {
  const report = reportOf(judged(isNew));
  expect(runSummaryOf(report).passed).toBe(!isNew);
  expect(readableReport(report, { color: false, callerHeaders: {}, directory: null, exitCode })).toMatch(text);
});

test("merged shards ask once about a new route", () => {
  const shards = [judged(true), judged(true)];
  const histories = shards.map(({ history }) => history);
  const reasons = shards.flatMap(reasonsOfShard);
  const whole = joined({ histories, scenarios: [], reasons, hasFailed: false, proofs: [] });
  expect(runSummaryOf(reportOf(whole))).toMatchObject({
    result: "inconclusive",
    questions: [{ answers: [{ line: "journeys.smoke.routes.POST /refunds: untested" }] }],
    reasons: ["no test sends a new route: POST /refunds"],
  });
});
