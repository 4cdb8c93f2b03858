import { expect, test } from "vitest";
import { reportOnRecord } from "../../../dev/testing/reports-on-record.ts";
import { skipKindIn } from "../../../model/run/upgrade/sentences.ts";
import type { Report } from "../../report.ts";
import { htmlReport } from "../html/report-page.tsx";
import { markdownReport } from "../markdown/markdown.ts";
import { terminalReport } from "./terminal.ts";
import { briefReport } from "./terminal-brief.ts";

const passed = reportOnRecord("pass");
const OPTIONS = { color: false, callerHeaders: {}, page: "report.html" };
const linesOf = (report: Report): string[] => briefReport(report, OPTIONS).trimEnd().split("\n");
const formatsOf = (report: Report): string[] => [
  briefReport(report, OPTIONS),
  terminalReport(report, OPTIONS),
  markdownReport(report),
  htmlReport(report, []),
];

test("a pass fits on a screen however much it has to say, and counts what it leaves out", () => {
  const notes = Array.from({ length: 40 }, (_, index) => `remark ${index}\nmore`);
  const lines = linesOf({ ...passed, notes, weakEvidence: notes.map((message) => ({ message, choices: [] })) });
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.join("\n")).toMatch(/^warning: remark 0.*^… 37 more warnings.*^note: remark 0.*^… 37 more notes/ms);
});

test("every format says what was watched, what was not, and how to settle a warning", () => {
  const watched = { tables: ["a", "b"], dependencies: ["stripe", "mail"], queries: [], omitted: ["no stream on c"] };
  const weakEvidence = [{ message: "b grew twice", choices: [{ when: "if it is a log", line: "ignore: b" }] }];
  for (const text of formatsOf({ ...passed, watched, weakEvidence })) {
    expect(text).toMatch(/watched the tables a, b; calls to stripe, mail/i);
    expect(text).toContain("no stream on c");
    expect(text).toContain("b grew twice → ignore: b (if it is a log)");
    expect(text).not.toContain("responses only");
  }
});

test("a run that watched nothing says so in every format, and in its last line", () => {
  const blind = { ...passed, books: { effects: false, records: true, downstream: false } };
  for (const text of formatsOf(blind)) expect(text).toContain("judged responses only");
  expect(linesOf(blind).at(-1)).toContain("judged responses only");
});

test("no text of a report can start a line with a CI command", () => {
  const hostile = JSON.parse(JSON.stringify(reportOnRecord("fail")), (name, value) =>
    ["message", "actual", "key", "outcome", "curl"].includes(name) ? "::error::a\n::error::b" : value,
  ) as Report;
  for (const print of [briefReport, terminalReport]) {
    expect(print(hostile, OPTIONS)).toContain("a\\n::error::b");
    expect(print(hostile, OPTIONS)).not.toMatch(/^\s*::/m);
  }
});

test("a run that --fail-on-limits fails does not print PASS", () => {
  expect(briefReport(passed, { ...OPTIONS, result: "fail" })).toMatch(/--fail-on-limits is set\nFAIL /);
});

test("an inconclusive run gives its reason right above the summary, even if no invariant is inconclusive", () => {
  const reasons = ["no burst overlapped"];
  const scenarios = passed.scenarios.map((one, index) =>
    index === 0 ? { ...one, id: "race", verdict: "inconclusive" as const, reasons } : one,
  );
  const report: Report = { ...passed, verdict: "inconclusive", scenarios };
  for (const print of [briefReport, terminalReport]) {
    expect(print(report, OPTIONS).trimEnd().split("\n").slice(-2)).toEqual([
      "inconclusive because 1 scenario is inconclusive: race: no burst overlapped",
      expect.stringMatching(
        /^INCONCLUSIVE {2}\d+ checks hold, 0 violated, \d+ skipped; 1 of \d+ scenarios inconclusive/,
      ),
    ]);
  }
  expect(linesOf(report).filter((line) => line.includes("no burst overlapped"))).toHaveLength(1);
});

test("a receiver of webhooks gets only hints that its target file can use", () => {
  const reasons = ["(operations.<name>.invalid)", "(operations.<name>.slow)", "only one caller (callers)"];
  const scenarios = passed.scenarios.slice(0, 1).flatMap((one) =>
    reasons.map((reason) => ({
      ...one,
      verdict: "skip" as const,
      reasons: [reason],
      skipKind: skipKindIn(reason),
    })),
  );
  const watched = { tables: [], dependencies: [], queries: [], omitted: [] };
  expect(linesOf({ ...passed, scenarios, watched }).join()).toContain("operations.<name>.invalid");
  const receiver: Report = { ...passed, scenarios, watched: { ...watched, isReceiver: true } };
  for (const print of [briefReport, terminalReport]) {
    const text = print(receiver, OPTIONS);
    expect(text).toContain("→ deliveries.<name>.slow");
    expect(text).not.toMatch(/operations\.<name>|→ callers/);
  }
  expect(terminalReport(receiver, OPTIONS)).toMatch(/does not apply to this service: .*checks of client requests/);
  const unchecked = { state: "unchecked" as const, scenarios: [], questions: [] };
  const summary = passed.summary && { ...passed.summary, "wrong-answer": unchecked };
  expect(terminalReport({ ...receiver, summary }, OPTIONS)).toMatch(/wrong responses +does not apply/);
});
