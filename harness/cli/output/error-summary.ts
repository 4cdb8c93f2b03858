/** Tells programs about an error that ended a command without a result. */
import { existsSync } from "node:fs";
import { type Command, CommanderError } from "commander";
import { writeReportFiles } from "../../api/reports/report-files.ts";
import { exitCodes } from "../../core/exit.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import { SUMMARY, summaryText, summaryWith } from "../../report/reporters/run-summary.ts";
import { errorText, exitCodeOfError } from "./report-failure.ts";

/** The commands that always replace the `summary.json` of their report folder. */
const WITH_SUMMARY = ["run", "explore", "fuzz", "merge"];

/** Call it only if the command has printed no result, because a second document would break a parser. */
export async function summariseError(error: unknown, command: Command): Promise<void> {
  const { json, reportDir, dryRun } = command.opts<{ json?: boolean; reportDir?: string; dryRun?: boolean }>();
  const isOfOptions = error instanceof CommanderError;
  const found = isOfOptions
    ? { exitCode: exitCodes.usage, message: error.message.replace(/^error: /, "") }
    : { exitCode: exitCodeOfError(error), message: errorText(error) };
  const text = summaryText(summaryWith("error", { error: found }));
  // After a wrong option, the later ones are not parsed. So the report folder is unknown too.
  if (json || (isOfOptions && process.argv.includes("--json"))) process.stdout.write(text);
  if (reportDir && !isOfOptions && !dryRun && WITH_SUMMARY.includes(command.name()))
    await replaceSummary(reportDir, text);
}

/** Otherwise a program could read the pass of an earlier run. */
async function replaceSummary(directory: string, text: string): Promise<void> {
  if (!existsSync(directory)) return;
  try {
    await using _ = await ReportDirectory.claim(directory);
    await writeReportFiles(directory, { [SUMMARY]: text });
  } catch {
    // Another run has the folder, the file is the user's, or it cannot be written. The command has already printed its error.
  }
}
