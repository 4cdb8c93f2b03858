/** Writes the reports of a run into its folder. `judgement` is null if the run tested a client program. */

import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Report } from "../../report/report.ts";
import { jsonReport } from "../../report/reporters/json.ts";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { runSummaryOf, SUMMARY, summaryText } from "../../report/reporters/run-summary.ts";
import { removeOlderScripts, scriptFilesOf } from "./script-files.ts";

export const PAGE = "report.html";
const NO_PAGE =
  '<!doctype html><p>Idemproof could not write this page. The result is in <a href="report.md">report.md</a>.';

/** `history` is the path of the judged history file. */
export async function saveReports(
  report: Report,
  judgement: Judgement | null,
  directory: string,
  history = join(directory, "history.ndjson"),
): Promise<void> {
  // Imported lazily. Its libraries take as long to load as a whole short command, and most commands write no report.
  const { pageOf } = await import("./page.ts");
  const page = await pageOf(report, judgement, history).catch(async (error: unknown) => {
    // Saves the other reports even if the page fails.
    await saveReportsWith(report, directory, NO_PAGE);
    throw error;
  });
  await saveReportsWith(report, directory, page);
}

export async function saveReportsWith(
  report: Report,
  directory: string,
  page: string,
  json = jsonReport(report),
): Promise<void> {
  const { junitReport } = await import("../../report/reporters/junit.ts");
  await removeOlderScripts(report, directory);
  await writeReportFiles(directory, {
    ...scriptFilesOf(report),
    "report.json": json,
    [SUMMARY]: summaryText(runSummaryOf(report)),
    "junit.xml": junitReport(report),
    "report.md": markdownReport(report),
    [PAGE]: page,
  });
}

/** `files` maps file names to their content. */
export async function writeReportFiles(directory: string, files: Readonly<Record<string, string>>): Promise<void> {
  try {
    await mkdir(directory, { recursive: true });
    await Promise.all(Object.entries(files).map(([name, text]) => writeFile(join(directory, name), text)));
  } catch (error) {
    throw new Failure("usage", `the reports cannot be written to ${directory} (${messageOf(error)})`, { cause: error });
  }
}
