/**
 * Prints the report of a run, and writes all report files beside the history. `judgement` is null if the run tested a
 * client program.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { ownCommand } from "../../api/own-command.ts";
import { PAGE, saveReports } from "../../api/reports/save-reports.ts";
import { shownPath } from "../../api/reports/shown-path.ts";
import { hasColor } from "../../api/terminal/color.ts";
import { isVerbose } from "../../api/terminal/verbose.ts";
import { escaped } from "../../core/escaped.ts";
import { exitCodes } from "../../core/exit.ts";
import { shellWord } from "../../core/shell-word.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { excerptsOf } from "../../operations/report/failures/make-excerpt.ts";
import { idleShardLine, isIdleShard } from "../../report/parts/shard-report.ts";
import type { Report } from "../../report/report.ts";
import { jsonReport } from "../../report/reporters/json.ts";
import { markdownSummary } from "../../report/reporters/markdown/markdown.ts";
import { routeListLines } from "../../report/reporters/route-list-lines.ts";
import { isUnchanged, selectionLines, unchangedText } from "../../report/reporters/selection-lines.ts";
import { type TerminalOptions, terminalReport } from "../../report/reporters/terminal/terminal.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";
import { annotationsOf } from "./annotations.ts";
import { writeJobSummary } from "./job-summary.ts";
import { withNotice } from "./notice.ts";

/** The scorecard needs the least width, and longer lines than the most are hard to read. */
const WIDTH = { least: 60, most: 140 };

export interface Printing extends Pick<TerminalOptions, "isNarrowed" | "exitCode" | "again"> {
  readonly json?: boolean | undefined;
  /** A line to print above the verdict. */
  readonly notice?: string | null;
  /** The report folder, or null if no reports are written. */
  readonly directory: string | null;
}

export function printReport(report: Report, judgement: Judgement | null, printing: Printing): void {
  if (printing.json) return void process.stdout.write(jsonReport(report));
  const excerpts = judgement && { excerpts: excerptsOf(judgement, report) };
  process.stdout.write(
    readableReport(report, { ...printing, ...excerpts, ...terminalOptions(judgement, printing.directory) }),
  );
}

export function readableReport(report: Report, options: Printing & TerminalOptions): string {
  const { directory, notice, exitCode = exitCodes.pass } = options;
  if (isIdleShard(report) && exitCode === exitCodes.pass) return idleShardLine(report.shard);
  if (isUnchanged(report) && exitCode === exitCodes.pass)
    return [
      ...selectionLines(report, isVerbose()),
      ...routeListLines(report),
      `SKIP  ${unchangedText(report.since)}`,
      "",
    ]
      .map(escaped)
      .join("\n");
  // Only verbose output needs this line, because the brief report already shows the path of report.html.
  const folder = isVerbose() && directory !== null ? `reports in ${shownPath(directory)}` : null;
  return withNotice((isVerbose() ? terminalReport : briefReport)(report, options), notice, folder);
}

export function terminalOptions(judgement: Judgement | null, directory: string | null): TerminalOptions {
  const width = process.stdout.columns || Number(process.env["COLUMNS"]);
  const isStored = directory !== null && existsSync(join(directory, "history.ndjson"));
  return {
    ...(width > 0 && { width: Math.min(Math.max(width, WIDTH.least), WIDTH.most) }),
    ...(isStored && { details: `${ownCommand("check")} ${shellWord(shownPath(directory))} --verbose` }),
    color: hasColor(),
    // `performance.now()` counts from the start of the process.
    waitedMs: performance.now(),
    callerHeaders: judgement?.history.run?.callerHeaders ?? {},
    ...(directory === null ? {} : { page: shownPath(join(directory, PAGE)) }),
  };
}

/** `history` is the path of the judged history file, if that is not in `directory`. */
export async function writeReports(
  report: Report,
  judgement: Judgement | null,
  directory: string,
  history?: string,
): Promise<void> {
  await saveReports(report, judgement, directory, history);
  await showOnGitHub(report);
}

/** Does nothing outside GitHub Actions. */
export async function showOnGitHub(report: Report): Promise<void> {
  await writeJobSummary(markdownSummary(report));
  annotate(report);
}

export function annotate(report: Report): void {
  // On stderr, because stdout may be JSON. GitHub reads both.
  if (process.env["GITHUB_ACTIONS"] === "true") for (const line of annotationsOf(report)) console.error(line);
}
