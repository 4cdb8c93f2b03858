/** `idemproof report [history]`: opens the last report, or writes report.html for any recorded history. */

import { stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { Command } from "commander";
import { ownCommand } from "../api/own-command.ts";
import { lastPage, newestPageIn } from "../api/reports/last-page.ts";
import { writeReportFiles } from "../api/reports/report-files.ts";
import { PAGE } from "../api/reports/save-reports.ts";
import { shownPath } from "../api/reports/shown-path.ts";
import { progressOn } from "../api/terminal/progress.ts";
import { Failure } from "../core/fail.ts";
import { folderPath } from "./options/options.ts";
import { openPage } from "./output/open-page.ts";

interface Options {
  readonly reportDir?: string;
  /** Undefined if neither --open nor --no-open was given. */
  readonly open?: boolean;
}

export function reportCommand(): Command {
  return new Command("report")
    .argument("[history]", "a history.ndjson, or its report folder (default: open the last report)")
    .option("--report-dir <path>", "the report folder (default: that of the history)", folderPath)
    .option("--open", "open the report in the browser")
    .option("--no-open", "only print the path of the last report")
    .action(async (path: string | undefined, { reportDir, open }: Options) => {
      const page = await (path === undefined ? existingPage(reportDir) : writtenPage(path, reportDir));
      process.stdout.write(`${shownPath(page)}\n`);
      if (open ?? path === undefined) await openPage(page);
    });
}

async function existingPage(reportDir: string | undefined): Promise<string> {
  const page = await (reportDir === undefined ? lastPage() : newestPageIn([reportDir]));
  if (page !== null) return page;
  const fix = `Run \`${ownCommand()} target.yaml\` first, or name a history.ndjson`;
  throw new Failure("usage", `found no report in ${reportDir ?? join("reports", "latest")}. ${fix}`);
}

async function writtenPage(given: string, reportDir: string | undefined): Promise<string> {
  const [{ pageOf }, { storedRun }] = await Promise.all([
    import("../api/reports/page.ts"),
    import("../api/stored-run.ts"),
  ]);
  const { historyAt, partsBeside, storedWhole } = await import("../api/stored-parts.ts");
  const { pageOfWhole } = await import("../api/run/whole-run.ts");
  const path = historyAt(given);
  const progress = progressOn(process.stderr);
  const pageOfHistory = async (): Promise<string> => {
    // If this history belongs to the first of several parts, builds one HTML report for all parts.
    const whole = (await partsBeside(path)).length > 0 ? await storedWhole(dirname(path), progress) : null;
    if (whole !== null) return pageOfWhole(whole);
    const { report, judgement } = await storedRun(path, progress);
    return pageOf(report, judgement, path);
  };
  const page = await pageOfHistory().finally(progress.end);
  const directory = resolve(reportDir ?? (await folderOf(path)));
  await writeReportFiles(directory, { [PAGE]: page });
  return join(directory, PAGE);
}

/** Returns the history file's folder, or the current folder if the history comes from a pipe. */
async function folderOf(path: string): Promise<string> {
  return (await stat(path)).isFile() ? dirname(path) : ".";
}
