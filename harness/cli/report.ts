/** `idemproof report <history.ndjson>`: writes report.html for any recorded history, also of earlier releases. */

import { stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { Command } from "commander";
import { pageOf } from "../api/page.ts";
import { PAGE, writeReportFiles } from "../api/save-reports.ts";
import { shownPath } from "../api/shown-path.ts";
import { storedRun } from "../api/stored-run.ts";
import { folderPath } from "./options/options.ts";
import { openPage } from "./output/open-page.ts";

interface Options {
  readonly reportDir?: string;
  readonly open?: boolean;
}

export function reportCommand(): Command {
  return new Command("report")
    .argument("<history>", "a history.ndjson of an earlier run")
    .option("--report-dir <path>", "the folder for report.html (default: the folder of the history)", folderPath)
    .option("--open", "open the report in the browser")
    .action(async (path: string, { reportDir, open }: Options) => {
      const { report, judgement } = await storedRun(path);
      const directory = resolve(reportDir ?? (await folderOf(path)));
      await writeReportFiles(directory, { [PAGE]: await pageOf(report, judgement, path) });
      const page = join(directory, PAGE);
      process.stdout.write(`${shownPath(page)}\n`);
      if (open) await openPage(page);
    });
}

/** A history that comes from a pipe has no folder for the report. */
async function folderOf(path: string): Promise<string> {
  return (await stat(path)).isFile() ? dirname(path) : ".";
}
