/**
 * The report for CI servers, with suites of scenarios, of invariants, and of the summary. It has a failure only if the
 * run fails, and an error only if the run does not pass.
 */

import library, { type Builder, type TestSuite } from "junit-report-builder";
import type { Report, ReportedViolation } from "../report.ts";
import { adviceLines, triggerLines } from "./advice-lines.ts";
import { counted } from "./counted.ts";
import { storyLines } from "./failure-text.ts";
import { resultOf, stateOf } from "./known-text.ts";
import { nextSteps } from "./next-steps.ts";
import { printable } from "./printable.ts";
import { questionLines, questionsOf } from "./questions.ts";
import { countsText } from "./reconciled-keys.ts";
import { remarksOf, remarkText } from "./remarks.ts";
import { commandLines, type Line, shownFailure } from "./shown-failure.ts";
import { summaryRows } from "./summary-rows.ts";
import { type ToldCause, toldCauses } from "./told-causes.ts";
import { watchedText } from "./watched-text.ts";

/** The types declare a default export, but this CommonJS module exports the builder itself. */
const builder = library as unknown as Builder;

/** One test case. `text` is what a person needs to understand a failure. */
interface Case {
  readonly name: string;
  readonly verdict: Report["verdict"];
  readonly message: string;
  readonly reasons: readonly string[];
  readonly text: string;
  readonly seconds: number;
}

export function junitReport(given: Report): string {
  const report = printable(given);
  const junit = builder.newBuilder();
  junit.name(`idemproof ${report.target}`);
  const scenarios = junit.testSuite().name("scenarios");
  const violations = report.invariants.flatMap((invariant) => invariant.violations);
  const causes = toldCauses(report);
  for (const { id, title, verdict, reasons, failed, durationMs = 0 } of report.scenarios) {
    addCase(scenarios, `${report.target}.scenarios`, {
      name: `${id}: ${title}`,
      verdict: verdictIn(report, stateOf(report, verdict, "scenario", id)),
      message: failed.join(", "),
      reasons: verdict === "fail" ? report.reasons : reasons,
      text: textOf(
        violations.filter(({ scenario }) => scenario === id),
        causes,
      ),
      seconds: durationMs / 1000,
    });
  }
  const isExplained = summaryRows(report).some(({ state }) => state === "fail") || report.summary === undefined;
  if (resultOf(report) === "fail" ? !isExplained : resultOf(report) === "inconclusive" && report.reasons.length > 0) {
    // An interrupted run is inconclusive, even if every scenario passed. A merge fails if a shard lost its evidence.
    const run = {
      name: "the whole run",
      verdict: resultOf(report),
      message: report.reasons.join("; "),
      reasons: report.reasons,
      text: "",
    };
    addCase(scenarios, `${report.target}.run`, { ...run, seconds: report.durationMs / 1000 });
  }
  const invariants = junit.testSuite().name("invariants");
  for (const { id, statement, verdict, level, reasons, violations, violationCount } of report.invariants) {
    // A violation of a `should` is shown in the output and does not fail the build.
    const isAdvice = verdict === "fail" && level !== "must";
    addCase(invariants, `${report.target}.invariants`, {
      name: `${id}: ${statement}`,
      verdict: isAdvice ? "pass" : verdictIn(report, stateOf(report, verdict, "invariant", id)),
      message: verdict === "fail" ? `${counted(violationCount, "violation")}: ${violations[0]?.message ?? ""}` : "",
      reasons: verdict === "fail" ? report.reasons : reasons,
      text: textOf(violations, causes),
      // Judging takes no time that matters to a reader.
      seconds: 0,
    });
  }
  if (report.summary !== undefined) {
    const summary = junit.testSuite().name("summary");
    for (const one of summaryCases(report)) addCase(summary, `${report.target}.summary`, one);
  }
  return junit.build().replaceAll(SKIPPED, "<skipped>$1</skipped>").replaceAll(MARKED_END, "]]]]><![CDATA[>");
}

/** A case says no more than the run does. A violation in an unreliable run is no failure. */
function verdictIn(report: Report, state: Report["verdict"] | "known"): Report["verdict"] {
  const result = resultOf(report);
  if (state === "known") return "pass";
  if (state !== "fail" && state !== "inconclusive") return state;
  if (result === "fail") return state;
  return result === "pass" ? "skip" : "inconclusive";
}

function summaryCases(report: Report): readonly Case[] {
  const caseOf = (name: string, state: Report["verdict"] | "known", lines: readonly string[]): Case => {
    const text = lines.join("\n");
    return { name, verdict: verdictIn(report, state), message: text, reasons: [text], text, seconds: 0 };
  };
  return [
    ...summaryRows(report).map(({ state, label, text }) => caseOf(`no ${label}`, state, [text])),
    ...questionsOf(report).map((one) => caseOf(`question: ${one.name}`, "inconclusive", questionLines(one))),
    caseOf("what was watched", "pass", [
      watchedText(report),
      `keys: ${countsText(report.reconciliation)}`,
      ...remarksOf(report).map(remarkText),
      ...nextSteps(report).map((step) => `to check next: ${step}`),
    ]),
  ];
}

/** The library writes no text into this element, and GitLab reads nothing else. */
const SKIPPED = /<skipped\/>\s*<system-err>([\s\S]*?)<\/system-err>/g;

/**
 * The library escapes only the first end of a CDATA section in a text. So all ends are marked first and escaped
 * afterwards.
 */
const MARKED_END = "]]\ufdd0>";

function withMarkedEnds(text: string): string {
  return text.replaceAll("]]>", MARKED_END);
}

function addCase(suite: TestSuite, className: string, one: Case): void {
  const { name, verdict, message, reasons, text, seconds } = one;
  const testCase = suite.testCase().className(className).name(name).time(seconds);
  const reason = withMarkedEnds(reasons.join("; "));
  switch (verdict) {
    case "pass":
      if (text !== "") testCase.standardOutput(withMarkedEnds(text));
      return;
    case "fail":
      testCase.failure(message).stacktrace(withMarkedEnds(text || message));
      return;
    case "inconclusive":
      testCase.error(reasons.join("; ") || "inconclusive", "inconclusive", reason);
      return;
    case "skip":
      testCase.skipped().standardError(reason || "skipped");
  }
}

/** A violation that leads a cause is explained as that cause. */
function textOf(violations: readonly ReportedViolation[], causes: readonly ToldCause[]): string {
  const texts = violations.map((violation) => {
    const cause = causes.find(({ lead }) => lead.id === violation.id);
    const shown = cause === undefined ? violation : shownFailure(cause);
    const labelled = (lines: readonly Line[]): string[] => lines.map(([label, text]) => `${label}: ${text}`);
    return [
      `${violation.id}: ${shown.message}`,
      `expected ${shown.expected}`,
      `actual ${shown.actual}`,
      ...labelled(cause === undefined ? [] : triggerLines(cause)),
      ...storyLines(shown),
      ...labelled([...adviceLines(shown), ...commandLines(violation, cause?.target ?? null)]),
      `page: report.html#${violation.id}`,
    ].join("\n");
  });
  return texts.join("\n\n");
}
