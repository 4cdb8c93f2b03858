/** The reports of a run: one is printed, and all are written beside the history. For a client, `judgement` is null. */

import { join, relative } from "node:path";
import { PAGE, saveReports } from "../../api/save-reports.ts";
import type { Judgement } from "../../judge/judge.ts";
import type { Report } from "../../report/report.ts";
import { jsonReport } from "../../report/reporters/json.ts";
import { markdownReport } from "../../report/reporters/markdown.ts";
import { type TerminalOptions, terminalReport } from "../../report/reporters/terminal.ts";
import { annotationsOf } from "./annotations.ts";
import { hasColor } from "./color.ts";
import { writeJobSummary } from "./job-summary.ts";

/** `directory`: where the reports are written. Null: nowhere. */
export function printReport(
  report: Report,
  judgement: Judgement | null,
  { json = false, directory }: { readonly json?: boolean | undefined; readonly directory: string | null },
): void {
  process.stdout.write(json ? jsonReport(report) : terminalReport(report, terminalOptions(judgement, directory)));
}

export function terminalOptions(judgement: Judgement | null, directory: string | null): TerminalOptions {
  return {
    color: hasColor(),
    callerHeaders: judgement?.history.run?.callerHeaders ?? {},
    ...(directory === null ? {} : { page: relative(process.cwd(), join(directory, PAGE)) }),
  };
}

/** `history`: the file that was judged, if it is not in the folder. */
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
  await writeJobSummary(markdownReport(report));
  // On stderr, because stdout may be JSON. GitHub reads both.
  if (process.env["GITHUB_ACTIONS"] === "true") for (const line of annotationsOf(report)) console.error(line);
}
