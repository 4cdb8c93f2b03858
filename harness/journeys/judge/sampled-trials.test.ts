import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import type { BatchEnd } from "../../model/run/batch.ts";
import { runSummaryOf } from "../../report/reporters/run-summary.ts";

const sparedBy = (rule: string): Partial<RouteSketch> => ({
  gaps: [{ situation: "errors", kind: "implied", candidate: "a trial", reason: "it is spared", rule }],
});
const BATCH: Partial<BatchEnd> = { batch: { trial: "overlap", places: ["orders"], varying: {} } };

test.each([
  [sparedBy("middle-of-loop"), ["POST /a: the middle turns of a long loop got no pauses or faults"]],
  [sparedBy("inner-item"), ["POST /a: the middle items of a long list were not changed under a used key"]],
  [{ end: BATCH }, ["POST /a: batches that share an item were sent in turn, and never at once"]],
  [sparedBy("kill-as-error"), []],
])("a report and its summary say where only a sample of the trials ran: %#", (more, expected) => {
  const report = reportOfRoutes([{ route: "POST /a", ...more }]);
  expect(report.watched?.omitted).toEqual(expected);
  expect(runSummaryOf(report).notTested ?? []).toEqual(expect.arrayContaining(expected));
});
