import { expect, test } from "vitest";
import { reportOnRecord } from "../dev/testing/reports-on-record.ts";
import { type CellState, SITUATION_IDS, type SituationId } from "../model/run/scorecard.ts";
import { besideOpenCells } from "./make-summary.ts";
import type { Report } from "./report.ts";
import { htmlReport } from "./reporters/html/report-page.tsx";
import { junitReport } from "./reporters/junit.ts";
import { markdownReport } from "./reporters/markdown/markdown.ts";
import { runSummaryOf } from "./reporters/run-summary.ts";
import { terminalReport } from "./reporters/terminal/terminal.ts";

const passed = reportOnRecord("pass");
const textOf = (report: Report): string => terminalReport(report, { color: false, callerHeaders: {} });

/** Builds a report without any harm, in which the given cells have these states, and all others have ticks. */
function reportWith(states: Partial<Record<SituationId, CellState>>): Report {
  const cells = SITUATION_IDS.map((situation) => ({ situation, state: states[situation] ?? "pass", trials: [] }));
  return besideOpenCells({
    ...passed,
    scenarios: passed.scenarios.filter(({ verdict }) => verdict === "pass"),
    summary: passed.summary && { ...passed.summary, "wrong-answer": passed.summary.twice },
    routes: [{ route: "POST /pay", result: "pass", operations: ["pay"], cells }],
  });
}

test.each(["limit", "undecided"] as const)('no format says "none found" beside a cell that is %s', (user) => {
  const report = reportWith({ user });
  for (const view of [textOf(report), markdownReport(report), htmlReport(report, []), junitReport(report)]) {
    expect(view).not.toContain("none found");
    expect(view).toContain("none in the trials that ran; not tested: user");
  }
  expect(textOf(report)).toContain("– wrong responses");
  expect(report.summary?.["wrong-answer"].state).toBe("partial");
  expect(runSummaryOf(report)).toMatchObject({ passed: true, notCovered: ["user"] });
});

test("a dash narrows only the harms that its column can show, and an impossible cell narrows none", () => {
  const text = textOf(reportWith({ crash: "limit", user: "impossible" }));
  expect(text).toMatch(/✓ duplicate effects +none in the trials that ran; not tested: crash$/m);
  expect(text).toMatch(/✓ wrong responses +none found$/m);
});

test("a query that was never varied is named, and so are routes without a request", () => {
  const { scenarios, routes = [], ...rest } = reportWith({});
  const text = textOf({
    ...rest,
    scenarios: scenarios.map((one) => ({ ...one, id: "same-key-other-query", verdict: "skip" })),
    routes: [...routes, { route: "PUT /cart", result: "skip", operations: [] }],
  });
  expect(text).toMatch(/wrong responses .*not tested: another query, some routes$/m);
});
