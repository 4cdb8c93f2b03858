/** The report for pull requests and job summaries. */

import { contractText } from "../../contract-text.ts";
import { numberedCauses, numberedFindings } from "../../numbered.ts";
import { hasContract, textsFromParts } from "../../parts/report-parts.ts";
import { MERGE_DECIDES, shardFinding } from "../../parts/shard-report.ts";
import type { Report } from "../../report.ts";
import { capitalized } from "../capitalized.ts";
import { counted } from "../counted.ts";
import { CHANGES_SHOWN_MAX, failureCounts, knownLines, knownNoun, resultOf, stateOf } from "../failures/known-text.ts";
import { shownFailure } from "../failures/shown-failure.ts";
import { limitText, partPrefix, permitText, type ToldCause } from "../failures/told-causes.ts";
import { findingOf } from "../findings.ts";
import { FIT_TITLE, fitRows } from "../fit-rows.ts";
import { gapsBesideScorecard } from "../gaps/open-scenarios.ts";
import { skipCountLines } from "../gaps/skip-counts.ts";
import { partsLines } from "../parts-text.ts";
import { printable } from "../printable.ts";
import { proofOfRun } from "../proof-table.ts";
import { numberText } from "../questions.ts";
import { countsLabel, countsText, knownText } from "../reconciled-keys.ts";
import { type Remark, remarksOf, remarkText } from "../remarks.ts";
import { resumeText } from "../resume-text.ts";
import { routeListLines } from "../route-list-lines.ts";
import { allNotes, workText } from "../route-rows.ts";
import { scorecardOf } from "../scorecard.ts";
import { isUnchanged, selectionLines, unchangedText } from "../selection-lines.ts";
import { fittedLines, SUMMARY_LINES_MAX } from "../short-scorecard.ts";
import { stateLines } from "../state-lines.ts";
import { summaryRows } from "../summary-rows.ts";
import { tableOf } from "../table.ts";
import { watchedText } from "../watched-text.ts";
import { folded, paragraph, tableBlock, titled } from "./markdown-blocks.ts";
import { causeMarkdown } from "./markdown-cause.ts";
import { cell } from "./markdown-cell.ts";
import { questionsMarkdown } from "./markdown-questions.ts";
import { keysMarkdown, MARKS, scorecardMarkdown } from "./markdown-scorecard.ts";
import { proofMarkdown } from "./proof-markdown.ts";

/** The summary of a pass shows this many warnings and open questions. */
const REMARKS_SHOWN_MAX = 4;
/** The lines that follow the summary of a pass: two closed folds, or the pointer to report.md. */
const FOLD_LINES = 4;

/** A pass shows its summary, and folds the rest. Known failures are always folded. */
export function markdownReport(given: Report): string {
  const report = printable(given);
  if (isUnchanged(report)) return head(report).join("\n");
  const causes = numberedCauses(report);
  const known = causes.filter(({ isKnown, isAdvice }) => isKnown && !isAdvice);
  const others = causes.filter((one) => !known.includes(one)).flatMap(causeSection);
  const shown = resultOf(report) === "pass" ? passSummary(report) : undefined;
  const card = scorecardMarkdown(report, scorecardOf(report));
  const unlessShown = (block: readonly string[]) => (block.every((line) => shown?.includes(line)) ? [] : block);
  const tables = [card, keysMarkdown(report), listed(stateLines(report)), summary(report)].flatMap(unlessShown);
  const rest = [...details(report, tables), ...others, ...limits(report)];
  const lines = [
    ...(shown ? [...shown, ...folded("All results", rest)] : [...head(report), ...rest]),
    ...folded(`${MARKS.known} ${counted(known.length, knownNoun(report))}`, known.flatMap(causeSection)),
  ];
  return `${lines.join("\n")}\n`;
}

/** For the page of a CI job. A pass leaves out what report.md folds. */
export function markdownSummary(report: Report): string {
  if (resultOf(report) !== "pass" || isUnchanged(report)) return markdownReport(report);
  return `${[...passSummary(printable(report)), "All results are in report.md and report.html.", ""].join("\n")}\n`;
}

/** An indented line becomes a nested item. */
function listed(lines: readonly string[]): readonly string[] {
  return paragraph(lines.map((line) => `${line.startsWith("  ") ? "  " : ""}- ${cell(line.trimStart())}`));
}

function head(report: Report, changesMax?: number): readonly string[] {
  const counts = report.known ? [`**${capitalized(failureCounts(report))}.**`, ""] : [];
  const resume = report.resume ? [resumeText(report), "", report.resume.replace(/^/gm, "    "), ""] : [];
  return [
    titleOf(report),
    "",
    ...resume,
    ...counts,
    ...(resultOf(report) === "pass" ? [] : listed(findingLines(report))),
    ...listed(knownLines(report, changesMax, true)),
    ...listed(selectionLines(report)),
  ];
}

function findingLines(report: Report): readonly string[] {
  return numberedFindings(report).map((one) => {
    const text = "failure" in one ? findingOf(one.failure).headline : `question: ${one.question.message}`;
    return text + numberText(one.number);
  });
}

function passSummary(report: Report): readonly string[] {
  const isCrash = ({ kind }: Remark): boolean => kind === "crash";
  const remarks = [
    ...remarksOf(report).filter(isCrash).map(remarkText),
    ...findingLines(report),
    ...(report.limits ?? []).map((limit) => `documented limit: ${limitText(limit)}`),
    ...remarksOf(report)
      .filter((one) => !isCrash(one))
      .map(remarkText),
  ];
  const more = remarks.length - REMARKS_SHOWN_MAX;
  const above = head(report, CHANGES_SHOWN_MAX);
  const below = listed([
    ...routeListLines(report),
    ...stateLines(report),
    watchedText(report),
    ...remarks.slice(0, REMARKS_SHOWN_MAX),
    ...(more > 0 ? [counted(more, "more remark")] : []),
  ]);
  const room = SUMMARY_LINES_MAX - FOLD_LINES - above.length - below.length;
  const table = report.routes
    ? fittedLines(scorecardOf(report), room, (card) => scorecardMarkdown(report, card))
    : summary(report);
  return [...above, ...(table.length <= room ? table : []), ...below];
}

function details(report: Report, tables: readonly string[]): readonly string[] {
  return [
    `${!hasContract(report) ? "" : `Contract ${contractText(report)}. `}${report.starts ? counted(report.starts.length, "start") : `Seed ${report.seed}`}, ${workText(report)} in ${(report.durationMs / 1000).toFixed(1)} s, idemproof ${report.version}, ${report.startedAt}.`,
    "",
    ...contractFit(report),
    ...tables,
    ...proofMarkdown(proofOfRun(report)),
    `**${cell(capitalized(watchedText(report)))}.**`,
    "",
    ...partsLines(report).map((line) => `- ${line}`),
    ...report.reasons.map((reason) => `- because ${cell(reason)}`),
    ...openScenarios(report),
    ...questionsMarkdown(report),
    ...remarksOf(report)
      .map(remarkText)
      .map((line) => `- ${cell(line)}`),
    ...allNotes(report).map((note) => `- note: ${cell(note)}`),
    "",
    ...textsFromParts(report, (part) => race(part.race)).flatMap((line) => [cell(line), ""]),
    ...keys(report),
    ...gaps(report),
    "| Check | Verdict | Checked | |",
    "| --- | --- | ---: | --- |",
    ...report.invariants.map(
      ({ id, verdict, checked, level, ...rest }) =>
        `| \`${id}\` | ${marked(stateOf(report, verdict, "invariant", id))}${level === "must" ? "" : ` (${level})`} | ${checked} | ${cell(wordsOn(verdict, rest))} |`,
    ),
    "",
    "| Scenario | Verdict | Attempts | |",
    "| --- | --- | ---: | --- |",
    ...report.scenarios.map(
      ({ id, title, verdict, attempts, reasons, failed }) =>
        `| \`${id}\` | ${marked(stateOf(report, verdict, "scenario", id))} | ${attempts} | ${cell(failed.join(", ") || reasons[0] || title)} |`,
    ),
    "",
  ];
}

function titleOf(report: Report): string {
  const [target, result] = [cell(report.target), resultOf(report)];
  if (isUnchanged(report)) return `# ${MARKS.skip} ${target}: ${cell(unchangedText(report.since))}`;
  return result === "pass" && report.shard
    ? `# ${target}: shard ${shardFinding(report.shard, report)}; ${MERGE_DECIDES}`
    : `# ${MARKS[result]} ${target}: ${result}`;
}

function contractFit(report: Report): readonly string[] {
  const lines = fitRows(report).flatMap(({ label, text, details }) => [
    `- **${label}**: ${cell(text)}`,
    ...details.map((detail) => `  - ${cell(detail)}`),
  ]);
  return titled(`${FIT_TITLE}:`, lines);
}

function summary(report: Report): readonly string[] {
  const rows = summaryRows(report).map(({ state, label, text }) => [`${MARKS[state]} ${label}`, cell(text)]);
  return tableBlock(tableOf(["Looked for", "Result"], rows));
}

function marked(state: keyof typeof MARKS): string {
  return `${MARKS[state]} ${state}`;
}

function gaps(report: Report): string[] {
  const { steps, others, inapplicable } = gapsBesideScorecard(report);
  const numbered = steps.map((step, index) => `${index + 1}. ${cell(step)}`);
  return [
    ...skipCountLines(report).flatMap((line) => [`${capitalized(line)}.`, ""]),
    ...titled("To check next:", numbered),
    ...(others.length > 0 ? ["Not checked:", "", ...others.map((gap) => `- ${cell(gap)}`), ""] : []),
    ...(inapplicable.length > 0 ? [`Does not apply to this service: ${cell(inapplicable.join("; "))}.`, ""] : []),
  ];
}

/** Lists the inconclusive scenarios. They make a run inconclusive even if every invariant held. */
function openScenarios({ scenarios }: Report): string[] {
  const open = scenarios.filter(({ verdict }) => verdict === "inconclusive");
  if (open.length === 0) return [];
  return [
    `- ${open.length} of ${scenarios.length} scenarios inconclusive: ${open.map(({ id }) => `\`${id}\``).join(", ")}`,
  ];
}

/**
 * Shows the reason only if the check neither passed nor failed. A passed check can have a reason from a scenario with
 * nothing to check.
 */
function wordsOn(
  verdict: Report["verdict"],
  {
    statement,
    violationCount,
    reasons,
  }: Pick<Report["invariants"][number], "statement" | "violationCount" | "reasons">,
): string {
  if (verdict === "fail") return `${counted(violationCount, "violation")}. ${statement}`;
  return verdict === "pass" ? statement : (reasons[0] ?? statement);
}

function race(found: Report["race"]): string[] {
  if (found === null) return [];
  const arrival =
    found.medianArrivalSpreadMicros === null ? "" : `, arrived within ${found.medianArrivalSpreadMicros} µs`;
  return [
    `${counted(found.bursts, "burst")}, ${found.overlapped} overlapped. Medians: released within ${found.medianReleaseSpreadMicros} µs${arrival}, ${found.medianInFlight} in flight.`,
  ];
}

function keys(report: Report): string[] {
  const unresolved = report.reconciliation.unresolved.map(
    (one) =>
      `- unresolved: \`${one.reference}\` in \`${one.scenario}\`, key ${one.key === null ? "none" : `\`${one.key}\``}: ${cell(knownText(one))}`,
  );
  return [`${capitalized(countsLabel(report))}: ${cell(countsText(report))}.`, "", ...paragraph(unresolved)];
}

function limits(report: Report): readonly string[] {
  const lines = (report.limits ?? []).map((limit) => `- ${limit.harm}, ${limit.when}: ${cell(limitText(limit))}`);
  return titled("## Documented limits that were seen", lines);
}

function causeSection(cause: ToldCause): readonly string[] {
  const { title, others, isAdvice, isKnown } = cause;
  const permit = permitText(shownFailure(cause));
  const places = others.map((one) => `- \`${one.id}\` in \`${one.scenario}\`: ${cell(one.message)}`);
  return [
    `## ${isAdvice || isKnown ? MARKS.known : MARKS.fail} ${cell(partPrefix(cause))}${cause.lead.route ? cell(title) : title}${cell(numberText(cause.number))}`,
    "",
    ...(isAdvice ? ["A recommendation. It does not fail the run.", ""] : []),
    ...(isKnown && !isAdvice ? ["It does not fail the run.", ""] : []),
    ...causeMarkdown(cause),
    ...(permit === "" ? [] : [`${cell(permit)}.`, ""]),
    ...titled("The same cause also shows here:", places),
  ];
}
