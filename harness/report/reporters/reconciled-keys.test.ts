import { expect, test } from "vitest";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import { joinedReport } from "../parts/join-reports.ts";
import type { Report } from "../report.ts";
import { htmlReport } from "./html/report-page.tsx";
import { junitReport } from "./junit.ts";
import { markdownReport } from "./markdown/markdown.ts";
import { terminalReport } from "./terminal/terminal.ts";

const CLAIM = /took effect (exactly )?once|had one effect|\b0 (duplicated|lost)/;
const OPTIONS = { color: false, callerHeaders: {} };
const passed = reportOnRecord("pass");
const summary = passed.summary ?? expect.fail();
const formatsOf = (report: Report): string[] => [
  terminalReport(report, OPTIONS),
  markdownReport(report),
  junitReport(report),
  htmlReport(report, []),
];

test("a pass that has watched its effects says that they happened once", () => {
  for (const text of formatsOf(passed)) expect(text).toMatch(CLAIM);
});

test.each<[string, Partial<Report>]>([
  ["nothing was watched", { watched: { tables: [], dependencies: [], queries: [], omitted: [] } }],
  ["a question is open", { summary: { ...summary, lost: { ...summary.lost, questions: ["outbox"] } } }],
  ["no scenario looked for losses", { summary: { ...summary, lost: { ...summary.lost, state: "unchecked" } } }],
  ["a planted defect passed", { proof: [{ operation: "pay", name: "mails", second: "fails", missing: "passes" }] }],
  ["a defect was not tried", { proof: [{ operation: "pay", name: "mails", second: "untried", missing: "fails" }] }],
])("no format says so if %s, also in one of two parts", (_, fields) => {
  const report = { ...passed, ...fields };
  const parts = [
    { name: "operations", folder: "", report: passed },
    { name: "deliveries", folder: "deliveries", report },
  ] as const;
  for (const text of [report, joinedReport(parts, "")].flatMap(formatsOf)) expect(text).not.toMatch(CLAIM);
});
