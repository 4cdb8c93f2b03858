import { expect, test } from "vitest";
import { judgeRun } from "../../api/judge/judge-run.ts";
import { reportOf } from "../../api/reports/run-report.ts";
import { HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import { annotationsOf } from "./annotations.ts";

test("the annotation of a new route shows no number that its question does not have", () => {
  const unreached = [{ route: "POST /refunds", isNew: true }];
  const list: Event = {
    type: "routes",
    at: 0,
    list: { from: "source", count: 2, unreached, journey: "smoke", gaps: [] },
  };
  const [text] = annotationsOf(reportOf(judgeRun(historyOf(new HistorySketch().events().toSpliced(1, 0, list)))));
  expect(text).toContain("question: POST /refunds is new");
  expect(text).not.toContain("[0]");
});
