/** Formats a load's report for the terminal: a two-sentence result, the figures, the evidence, and a summary line. */

import pc from "picocolors";
import { MERGE_DECIDES } from "../../report/parts/shard-report.ts";
import { printable } from "../../report/reporters/printable.ts";
import { proofBlocks } from "../../report/reporters/proof-table.ts";
import { aligned } from "../../report/reporters/terminal/aligned.ts";
import { proofLines } from "../../report/reporters/terminal/proof-terminal.ts";
import { type Colors, mark, paint } from "../../report/reporters/terminal/terminal-style.ts";
import { baselineTitle, changeTable, warningLines } from "./baseline-lines.ts";
import { answerOf } from "./load-answer.ts";
import { disruptionText, operationTable, passingShard, stepTable, summaryText } from "./load-lines.ts";
import type { LoadReport, LoadViolation } from "./load-report.ts";
import { isOfSums } from "./load-steps.ts";
import { detailsOf, hitTexts } from "./load-texts.ts";
import { doubtLines, watchedLines } from "./load-watched.ts";
import { countText, thresholdText } from "./load-words.ts";

const STATES = {
  pass: "pass",
  met: "pass",
  recovered: "pass",
  fail: "fail",
  missed: "fail",
  "not-recovered": "fail",
  inconclusive: "inconclusive",
  unknown: "inconclusive",
} as const;
/** The most disruptions to print. The HTML page lists all. */
const DISRUPTIONS_MAX = 12;

/** `pathOf`: how to show a file of the report's folder. `waitedMs`: how long the command took. */
export function loadTerminal(
  given: LoadReport,
  color: boolean,
  pathOf: (file: string) => string,
  waitedMs?: number,
  isVerbose = false,
): string {
  const report = printable(given);
  const colors = pc.createColors(color);
  const { result, violations, thresholds, disruptions, notes } = report;
  const blocks = [
    [colors.bold(report.headline.join(" ")), ...answerOf(report), ...watchedLines(report)],
    proofLines(proofBlocks(report.proof ?? []), colors),
    ...[stepTable(report), operationTable(report)].map((table) =>
      table.length < 2 ? [] : aligned(table, { hasRemarks: true }),
    ),
    baselineLines(report, colors),
    [
      ...disruptions
        .slice(0, DISRUPTIONS_MAX)
        .map((one) => `${mark(STATES[one.recovery], colors)} ${disruptionText(one)}`),
      ...thresholds.map((one) => `${mark(STATES[one.result], colors)} ${thresholdText(one)}`),
    ],
    ...violations.map((one) => violationLines(one, report, colors, pathOf)),
    // Prints only the remaining reasons, because violations and thresholds are printed above.
    report.reasons
      .slice(violations.length)
      .filter((reason) => !thresholds.some((one) => reason === thresholdText(one)))
      .map((reason) => `${mark(result === "missed" ? "fail" : "inconclusive", colors)} ${reason}`),
    doubtLines(report),
    [...notes, ...(isVerbose ? detailsOf(report) : [])].map((note) => colors.dim(`note: ${note}`)),
    [
      ...(result === "pass" ? [] : [`again: ${report.command}`]),
      ...(report.shard && result !== "pass"
        ? [`shard ${report.shard.index}/${report.shard.count}: ${MERGE_DECIDES}`]
        : []),
      `report: ${pathOf("load.html")}`,
      lastLine(report, colors, waitedMs),
    ],
  ];
  return `${blocks
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n")}\n`;
}

function lastLine(report: LoadReport, colors: Colors, waitedMs: number | undefined): string {
  const { result } = report;
  const [shard, figures] = [passingShard(report), summaryText(report, waitedMs)];
  if (shard !== null) return `${colors.bold("SHARD")} ${shard} found no violation: ${figures}; ${MERGE_DECIDES}`;
  return `${colors.bold(paint(STATES[result], colors)(result.toUpperCase()))}  ${figures}`;
}

function baselineLines({ baseline }: LoadReport, colors: Colors): string[] {
  if (baseline === undefined) return [];
  const warnings = warningLines(baseline).map((line) => colors.yellow(`warning: ${line}`));
  return [`${baselineTitle(baseline)}:`, ...aligned(changeTable(baseline)), ...warnings];
}

function violationLines(
  violation: LoadViolation,
  report: LoadReport,
  colors: Colors,
  pathOf: (file: string) => string,
): string[] {
  const { invariant, statement, count, message, atMs, history, page } = violation;
  const evidence = page ?? history;
  return [
    `${mark("fail", colors)} ${statement} (${invariant}): violated ${count === 1 ? "once" : `${countText(count)} times`}`,
    `  ${isOfSums(violation, report) ? "after the load" : `at ${(atMs / 1000).toFixed(1)} s`}: ${message}`,
    ...hitTexts(violation).map((text) => `  ${text}`),
    ...(evidence === null ? [] : [`  evidence: ${pathOf(evidence)}`]),
  ];
}
