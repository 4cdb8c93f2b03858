/** Writes the reports of a run into its folder. `judgement` is null if the run tested a client program. */

import { join } from "node:path";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Report } from "../../report/report.ts";
import { jsonReport } from "../../report/reporters/json.ts";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { runSummaryOf, SUMMARY, summaryText } from "../../report/reporters/run-summary.ts";
import { type Reporter, writeReportFiles } from "./report-files.ts";
import { removeStaleScripts, scriptFilesOf } from "./script-files.ts";

export const PAGE = "report.html";

/** `history` is the path of the judged history file. */
export function saveReports(
  report: Report,
  judgement: Judgement | null,
  directory: string,
  history = join(directory, "history.ndjson"),
): Promise<void> {
  // Imported lazily. Its libraries take as long to load as a whole short command, and most commands write no report.
  const page = async (): Promise<string> => (await import("./page.ts")).pageOf(report, judgement, history);
  return saveReportsWith(report, directory, page);
}

export async function saveReportsWith(report: Report, directory: string, page: Reporter, json?: string): Promise<void> {
  await removeStaleScripts(report, directory);
  await writeReportFiles(directory, {
    [SUMMARY]: () => summaryText(runSummaryOf(report)),
    "report.json": () => json ?? jsonReport(report),
    "junit.xml": async () => (await import("../../report/reporters/junit.ts")).junitReport(report),
    "report.md": () => markdownReport(report),
    [PAGE]: page,
    ...scriptFilesOf(report),
  });
}
