/** `idemproof check <history.ndjson>`: judges a stored history again, with the invariants of this version. */

import { resolve } from "node:path";
import { Command } from "commander";
import { knownReports } from "../api/known-reports.ts";
import { storedRun } from "../api/stored-run.ts";
import { resultOf } from "../report/reporters/known-text.ts";
import { exitCodeOf } from "./exit.ts";
import { seeSignals } from "./interruption.ts";
import { collect, folderPath } from "./options/options.ts";
import { progressOn } from "./output/progress.ts";
import { printReport, writeReports } from "./output/run-reports.ts";

interface Options {
  readonly known?: readonly string[];
  readonly json?: boolean;
  readonly reportDir?: string;
}

export function checkCommand(): Command {
  return new Command("check")
    .argument("<history>", "a history.ndjson of an earlier run")
    .option("--known <file>", "accept the failures in this report.json or `idemproof known` file (repeatable)", collect)
    .option("--json", "print report.json instead of the readable report")
    .option("--report-dir <path>", "also write the reports to this folder", folderPath)
    .action(async (path: string, options: Options) => {
      const compared = await knownReports(options.known);
      const progress = progressOn(process.stderr);
      const { report: found, judgement } = await storedRun(path, progress).finally(progress.end);
      const report = compared(found);
      const directory = options.reportDir === undefined ? null : resolve(options.reportDir);
      try {
        await (directory === null ? seeSignals() : writeReports(report, judgement, directory, path));
      } finally {
        // A full disk must not hide the result.
        printReport(report, judgement, { json: options.json, directory });
      }
      process.exitCode = exitCodeOf(resultOf(report));
    });
}
