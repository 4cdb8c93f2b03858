/** `idemproof check <history.ndjson>`: judges a stored history again, with the invariants of this version. */
import { resolve } from "node:path";
import { Command } from "commander";
import { storedRun } from "../api/stored-run.ts";
import { exitCodeOf } from "./exit.ts";
import { folderPath } from "./options/options.ts";
import { printReport, writeReports } from "./output/run-reports.ts";

interface Options {
  readonly json?: boolean;
  readonly reportDir?: string;
}

export function checkCommand(): Command {
  return new Command("check")
    .argument("<history>", "a history.ndjson of an earlier run")
    .option("--json", "print report.json instead of the readable report")
    .option("--report-dir <path>", "also write the reports to this folder", folderPath)
    .action(async (path: string, options: Options) => {
      const { report, judgement } = await storedRun(path);
      const directory = options.reportDir === undefined ? null : resolve(options.reportDir);
      printReport(report, judgement, { json: options.json, directory });
      if (directory !== null) await writeReports(report, judgement, directory, path);
      process.exitCode = exitCodeOf(report.verdict);
    });
}
