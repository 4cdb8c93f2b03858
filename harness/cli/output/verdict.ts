/**
 * Ends a command that judges the parts of a target: sets one exit code, and prints one report whose last line shows it.
 */

import { join } from "node:path";
import { PAGE } from "../../api/reports/save-reports.ts";
import type { Observer } from "../../api/run/run-parts.ts";
import { excerptsOfWhole, jsonOfParts, type WholeRun } from "../../api/run/whole-run.ts";
import { expectSignal, interruption } from "../../api/terminal/interruption.ts";
import { progressOn } from "../../api/terminal/progress.ts";
import { exitCodeOf, exitCodes } from "../../core/exit.ts";
import { isIdleShard } from "../../report/parts/shard-report.ts";
import { markdownSummary } from "../../report/reporters/markdown/markdown.ts";
import { exploredReport } from "../../report/reporters/terminal/explored.ts";
import { writeJobSummary } from "./job-summary.ts";
import { openPage } from "./open-page.ts";
import { exitCodeOfError, reportFailure } from "./report-failure.ts";
import { annotate, type Printing, readableReport, terminalOptions } from "./run-reports.ts";

interface Showing extends Pick<Printing, "json" | "directory" | "isNarrowed" | "notice" | "again"> {
  readonly isExplored?: boolean;
  readonly open?: boolean | undefined;
}

/** Shows the progress of `work`, and then its verdict. The default signal aborts at Ctrl-C. */
export async function runAndShow(
  work: (observer: Observer) => Promise<WholeRun>,
  showing: Showing,
  signal = interruption(),
): Promise<void> {
  const progress = progressOn(process.stderr);
  const onJudged = (whole: WholeRun): Promise<void> => {
    progress.end();
    return showVerdict(whole, showing);
  };
  await work({ signal, progress, onJudged }).finally(progress.end);
}

/** Prints the verdict, and sets the exit code. */
export async function showVerdict(whole: WholeRun, showing: Showing): Promise<void> {
  const { directory, json, open } = showing;
  if (whole.error !== undefined) reportFailure(whole.error);
  if (directory !== null) annotate(whole.report);
  process.stdout.write(json ? jsonOfParts(whole).join("") : verdictText(whole, showing));
  process.exitCode = exitCodeOfWhole(whole);
  // From here on, a signal must not change the exit code, which the last line has already shown.
  expectSignal();
  if (directory === null) return;
  await writeJobSummary(markdownSummary(whole.report));
  if (open) await openPage(join(directory, PAGE));
}

/** An error decides the exit code, except that a failure outweighs an error that only makes a part inconclusive. */
export function exitCodeOfWhole({ result, error }: WholeRun): number {
  const code = error === undefined ? exitCodeOf(result) : exitCodeOfError(error);
  return result === "fail" && code === exitCodes.inconclusive ? exitCodes.violated : code;
}

export function verdictText(whole: WholeRun, showing: Showing): string {
  const { report, result, parts } = whole;
  const headers = parts.map(({ judgement }) => judgement.history.run?.callerHeaders);
  const options = {
    ...terminalOptions(null, showing.directory),
    callerHeaders: Object.assign({}, ...headers.toReversed()),
    exitCode: exitCodeOfWhole(whole),
  };
  if (showing.isExplored && !isIdleShard(report)) return exploredReport(report, options);
  return readableReport(report, { ...showing, ...options, result, excerpts: excerptsOfWhole(whole) });
}
