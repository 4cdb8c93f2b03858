/**
 * The report for CI servers, with suites of scenarios, of invariants, and of the summary. It has a failure only if the
 * run fails, and an error only if the run does not pass.
 */

import { answerCommands, numberedQuestions } from "../numbered.ts";
import { shardNote } from "../parts/shard-report.ts";
import type { Report, ReportedViolation } from "../report.ts";
import { counted } from "./counted.ts";
import { adviceLines, triggerLines } from "./failures/advice-lines.ts";
import { violationLines } from "./failures/failure-text.ts";
import { resultOf, stateOf } from "./failures/known-text.ts";
import { commandLines, type Line, shownFailure } from "./failures/shown-failure.ts";
import { isKnown, type ToldCause, toldCauses } from "./failures/told-causes.ts";
import { nextSteps } from "./gaps/next-steps.ts";
import { type Case, junitXml, type Suite } from "./junit-xml.ts";
import { keyRows } from "./key-table.ts";
import { partsLines } from "./parts-text.ts";
import { printable } from "./printable.ts";
import { proofOfRun } from "./proof-table.ts";
import { answerLines, questionLines } from "./questions.ts";
import { countsLabel, countsText } from "./reconciled-keys.ts";
import { remarksOf, remarkText } from "./remarks.ts";
import { leftOutOfRoutes } from "./route-limits.ts";
import { routeListLines } from "./route-list-lines.ts";
import { routeRows, testedLines } from "./route-rows.ts";
import { isUnchanged, selectionLines, unchangedText } from "./selection-lines.ts";
import { summaryRows } from "./summary-rows.ts";
import { proofLines } from "./terminal/proof-terminal.ts";
import { watchedText } from "./watched-text.ts";

export function junitReport(given: Report): string {
  const report = printable(given);
  const scenarios: Suite = { name: "scenarios", cases: [] };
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
    // Adds a test case for a result that no scenario explains, such as an interrupted run or a merge with a shard that
    // lost its evidence.
    const run = {
      name: "the whole run",
      verdict: resultOf(report),
      message: report.reasons.join("; "),
      reasons: report.reasons,
      text: "",
    };
    addCase(scenarios, `${report.target}.run`, { ...run, seconds: report.durationMs / 1000 });
  } else if (report.shard !== undefined && resultOf(report) !== "fail") {
    const reasons = [shardNote(report.shard)];
    const run: Case = { name: "the whole run", verdict: "skip", message: "", reasons, text: "", seconds: 0 };
    addCase(scenarios, `${report.target}.run`, run);
  }
  if (report.since) {
    const reasons = isUnchanged(report) ? [unchangedText(report.since)] : selectionLines(report, true).slice(0, 1);
    const others: Case = { name: "the unchanged routes", verdict: "skip", message: "", reasons, text: "", seconds: 0 };
    if (isUnchanged(report) || report.since.unchanged.length > 0) addCase(scenarios, `${report.target}.run`, others);
  }
  const invariants: Suite = { name: "invariants", cases: [] };
  for (const { id, statement, verdict, level, reasons, violations, violationCount } of report.invariants) {
    // A violated recommendation (`should`) appears in the output, but does not fail the build.
    const isAdvice = verdict === "fail" && level !== "must";
    addCase(invariants, `${report.target}.invariants`, {
      name: `${id}: ${statement}`,
      verdict: isAdvice ? "pass" : verdictIn(report, stateOf(report, verdict, "invariant", id)),
      message:
        verdict === "fail"
          ? `${counted(violationCount, "violation")}: ${(violations.find((one) => !isKnown(report, one)) ?? violations[0])?.message ?? ""}`
          : "",
      reasons: verdict === "fail" ? report.reasons : reasons,
      text: textOf(violations, causes),
      // Checking an invariant takes negligible time.
      seconds: 0,
    });
  }
  const cases = summaryCases(report).map((one) => ({ ...one, className: `${report.target}.summary` }));
  const summary = report.summary === undefined ? [] : [{ name: "summary", cases }];
  return junitXml(`idemproof ${report.target}`, [...routeSuites(report, causes), scenarios, invariants, ...summary]);
}

function routeSuites(report: Report, causes: readonly ToldCause[]): readonly Suite[] {
  const violations = report.invariants.flatMap((invariant) => invariant.violations);
  const cases = routeRows(report).map(({ route, state, text, notes, cells }) => {
    const own = { ...report, routes: report.routes?.filter((one) => one.route === route) };
    const ofCells = cells.flatMap((one) =>
      one.reason && one.state !== "impossible" ? `${one.situation}: ${one.reason}` : [],
    );
    const ofKeys = keyRows(own).map(([situation, result]) => `its key, ${situation}: ${result}`);
    const leftOut = [...ofCells, ...ofKeys, ...leftOutOfRoutes(own), ...testedLines(report)];
    const failures = textOf(
      violations.filter((one) => (one.route?.name ?? one.operation) === route),
      causes,
    );
    return {
      className: `${report.target}.routes`,
      name: route,
      verdict: verdictIn(report, state),
      message: text,
      reasons: [text],
      text: [text, ...[...leftOut, ...notes].map((note) => `note: ${note}`), failures].join("\n").trimEnd(),
      seconds: 0,
    };
  });
  return cases.length === 0 ? [] : [{ name: "routes", cases }];
}

/** Limits a test case's verdict to that of the run. A violation in an unreliable run is not a failure. */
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
    ...numberedQuestions(report).map((one) => {
      // No line of the target file answers the question about an incomplete repair.
      const commands = one.question.incomplete ? answerLines(answerCommands(report, one)) : [];
      return caseOf(`question: ${one.question.name}`, "inconclusive", [...questionLines(one.question), ...commands]);
    }),
    caseOf("what was watched", "pass", [
      ...partsLines(report),
      watchedText(report),
      ...routeListLines(report, true),
      `${countsLabel(report)}: ${countsText(report)}`,
      ...proofLines(proofOfRun(report)),
      ...remarksOf(report).map(remarkText),
      ...nextSteps(report).map((step) => `to check next: ${step}`),
    ]),
  ];
}

function addCase(suite: Suite, className: string, one: Case): void {
  suite.cases.push({ ...one, className });
}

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
      ...violationLines(shown),
      ...labelled([...adviceLines(shown), ...commandLines(violation, cause?.target ?? null)]),
      `page: report.html#${violation.id}`,
    ].join("\n");
  });
  return texts.join("\n\n");
}
