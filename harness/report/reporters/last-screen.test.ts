import { expect, test } from "vitest";
import { crashesIn } from "../../api/reports/reported-crashes.ts";
import { annotationsOf } from "../../cli/output/annotations.ts";
import { HistorySketch } from "../../dev/testing/history-builder.ts";
import { reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import type { ServiceCrash } from "../../model/run/service-crash.ts";
import { comparedWith } from "../known.ts";
import type { Report } from "../report.ts";
import { htmlReport } from "./html/report-page.tsx";
import { jsonReport } from "./json.ts";
import { junitReport } from "./junit.ts";
import { markdownReport, markdownSummary } from "./markdown/markdown.ts";
import { runSummaryOf } from "./run-summary.ts";
import { terminalReport } from "./terminal/terminal.ts";
import { briefReport } from "./terminal/terminal-brief.ts";

const PLAIN = { color: false, callerHeaders: {}, page: "out/report.html" };
const passed = reportOfRoutes([{ route: "POST /pay" }]);
const failed = reportOfRoutes([{ route: "POST /pay", rows: 2 }]);
const QUESTION = { name: "views", harms: ["twice" as const], message: "A log?", choices: [] };

function crashed(...crashes: readonly ServiceCrash[]): Report {
  const events = crashes.map((crash): Event => ({ type: "crashed", at: 1, crash }));
  return { ...passed, ...crashesIn(historyOf([...new HistorySketch().events(), ...events]), passed) };
}

test("each format warns of a crash with its route, its error, and its log, and the run still passes", () => {
  const crash = { request: "POST /pay", exit: "exit code 1", log: "logs/replica-0.log", line: 7 };
  const report = crashed({ ...crash, error: "Error: lost 17" }, { ...crash, error: "Error: lost 18", line: 30 });
  const texts = [briefReport, terminalReport].map((print) => print(report, PLAIN));
  const files = [markdownReport, markdownSummary, junitReport].map((print) => print(report));
  for (const view of [...texts, ...files, htmlReport(report, []), annotationsOf(report).join()])
    expect(view).toMatch(/crashed 2 times during the trials of POST \/pay.*Error: lost 17.*logs\/replica-0.log:7/s);
  for (const data of [JSON.parse(jsonReport(report)), runSummaryOf(report)])
    expect(data.crashes).toMatchObject([{ count: 2, routes: ["POST /pay"], line: 7 }]);
  expect(texts[0]).toMatch(/out\/logs\/replica-0.log:7.*^PASS/ms);
  expect(briefReport(crashed(), PLAIN)).not.toContain("crashed");
});

test("the error of a crash cannot start a line with a CI command", () => {
  const report = crashed({ error: "Error: a ::error::b\n::error::c\u001b[2J" });
  expect(briefReport(report, { ...PLAIN, width: 28 })).not.toMatch(/^\s*::|\p{Cc}\[/mu);
});

test("failures and questions have the same numbers in each format", () => {
  const report = { ...failed, weakEvidence: [QUESTION] };
  for (const view of [briefReport(report, PLAIN), terminalReport(report, PLAIN), markdownReport(report)])
    expect(view.replaceAll("\\", "")).toMatch(/POST \/pay: .*\[1][\s\S]*question: A log\? +\[2]/);
  expect(runSummaryOf(report)).toMatchObject({ findings: [{ number: 1 }], questions: [{ number: 2 }] });
});

test("a failure that the merge base could not check is not called new", () => {
  const lists = { failures: [], questions: [], cells: [], scenarios: [], reasons: [], notes: [] };
  const viewsOf = (gaps: string[]): string => {
    const compared = { ...failed, against: { ref: "main", base: "abc", ...lists, gaps } };
    const report = { ...compared, known: comparedWith(compared, []) };
    return [briefReport(report, PLAIN), terminalReport(report, PLAIN), markdownReport(report)].join();
  };
  expect(viewsOf([])).toMatch(/1 new failure.*new: POST \/pay/s);
  expect(viewsOf(["the run was interrupted before the base had played"])).not.toMatch(/new failure|new: /);
});

test("a change that selects all routes gets one line, and --verbose names each reason once", () => {
  const changed = ["POST /a", "POST /b"].map((route) => ({
    route,
    reasons: [`${route} ran it`, "it runs at the start"],
  }));
  const report = { ...passed, since: { ref: "main", base: "abc", changed, unchanged: [], unreached: ["a.js:1"] } };
  expect(briefReport(report, PLAIN).match(/^(selected|changed).*/gm)).toEqual([
    "selected all 2 routes: it runs at the start (and 2 more reasons)",
  ]);
  expect(terminalReport(report, PLAIN).match(/at the start|a\.js:1/g)).toEqual(["a.js:1", "at the start"]);
});
