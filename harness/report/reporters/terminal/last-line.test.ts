import { expect, test } from "vitest";
import { reportOnRecord } from "../../../dev/testing/reports-on-record.ts";
import type { Report } from "../../report.ts";
import { htmlReport } from "../html/report-page.tsx";
import { junitReport } from "../junit.ts";
import { markdownReport } from "../markdown/markdown.ts";
import { exploredReport } from "./explored.ts";
import { terminalReport } from "./terminal.ts";
import { briefReport } from "./terminal-brief.ts";

const OPTIONS = { color: false, callerHeaders: {}, waitedMs: 98_700 };
const shard = { index: 1, count: 2, id: "start" };
const lastLinesOf = (report: Report) =>
  [briefReport, terminalReport, exploredReport].map((print) => print(report, OPTIONS).split("\n").at(-2));

test("the last line has the time that the user waited", () => {
  for (const line of lastLinesOf(reportOnRecord("pass"))) expect(line).toMatch(/^PASS .* in 98\.7 s$/);
});

test("a shard passes in no format, but it can fail", () => {
  const report = { ...reportOnRecord("pass"), shard };
  for (const line of lastLinesOf(report))
    expect(line).toMatch(/^SHARD 1\/2 found no violation: .* s; `idemproof merge` gives the verdict$/);
  expect(markdownReport(report)).toMatch(/^# [^✅]*: shard 1\/2 found no violation; /);
  expect(htmlReport(report, [])).toContain("Shard 1/2 found no violation");
  expect(htmlReport(report, [])).not.toMatch(/class="verdict pass"|<title>pass/);
  expect(junitReport(report)).toMatch(/name="the whole run"[^>]*>\s*<skipped>.*only shard 1\/2/);
  for (const line of lastLinesOf({ ...reportOnRecord("fail"), shard })) expect(line).toMatch(/^FAIL /);
});
