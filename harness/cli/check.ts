/** `idemproof check <history.ndjson>`: judges a stored history again, with the invariants of this version. */

import { dirname, join, resolve } from "node:path";
import { Command } from "commander";
import { knownFiles, withKnown } from "../api/failures/known-reports.ts";
import { ownCommand } from "../api/own-command.ts";
import { readReport } from "../api/reports/report-file.ts";
import { reportOf } from "../api/reports/run-report.ts";
import { historyAt, partsBeside, saveStoredWhole, storedWhole } from "../api/stored-parts.ts";
import { type StoredRun, storedRun } from "../api/stored-run.ts";
import { targetOfReport } from "../api/target/target-of-report.ts";
import { seeSignals } from "../api/terminal/interruption.ts";
import { progressOn } from "../api/terminal/progress.ts";
import { collect } from "../api/terminal/repeatable-options.ts";
import { escaped } from "../core/escaped.ts";
import { exitCodeOf } from "../core/exit.ts";
import { shellWord } from "../core/shell-word.ts";
import { isOfJourneys } from "../model/run/run-kind.ts";
import { numberedFindings } from "../report/numbered.ts";
import type { Report } from "../report/report.ts";
import { resultOf } from "../report/reporters/failures/known-text.ts";
import { folderPath } from "./options/options.ts";
import { reportFailure } from "./output/report-failure.ts";
import { printReport, writeReports } from "./output/run-reports.ts";
import { showVerdict } from "./output/verdict.ts";

interface Options {
  readonly known?: readonly string[];
  readonly json?: boolean;
  readonly reportDir?: string;
}

export function checkCommand(): Command {
  return new Command("check")
    .argument("<history>", "a history.ndjson, or a report folder to judge all its histories")
    .option("--known <file>", "also accept the failures in this known.json or report.json (repeatable)", collect)
    .option("--json", "print the result as JSON")
    .option("--report-dir <path>", "the report folder (default: none)", folderPath)
    .action(check);
}

async function check(given: string, options: Options): Promise<void> {
  const { known, json, reportDir } = options;
  // Reads the files first, so that a wrong path fails before the slow judging.
  await knownFiles(known);
  const compared = (stored: StoredRun) => withKnownOfTarget(stored, known);
  const progress = progressOn(process.stderr);
  const directory = reportDir === undefined ? null : resolve(reportDir);
  const whole = await storedWhole(given, progress, compared).finally(progress.end);
  if (whole !== null) {
    const saving = directory === null ? seeSignals() : saveStoredWhole(whole, directory);
    return showVerdict(
      await saving.then(
        () => whole,
        (error: unknown) => ({ ...whole, error }),
      ),
      { json, directory },
    );
  }
  const path = historyAt(given);
  const { report: found, judgement } = await storedRun(path, progress).finally(progress.end);
  const report = await compared({ report: found, judgement });
  const notice = (await otherPartsNotice(path)) ?? (directory === null ? await numbersNotice(report, path) : null);
  const saving = directory === null ? seeSignals() : writeReports(report, judgement, directory, path);
  // Prints the result even if saving the reports fails, for example on a full disk.
  const exitCode = await saving.then(() => exitCodeOf(resultOf(report)), reportFailure);
  printReport(report, judgement, { json, directory, notice, exitCode });
  process.exitCode = exitCode;
}

async function withKnownOfTarget({ report, judgement }: StoredRun, paths: Options["known"]): Promise<Report> {
  const known = await knownFiles(paths, await targetOfReport(report));
  const hasRoutes = isOfJourneys(judgement?.history.run);
  return withKnown(judgement && known && hasRoutes ? reportOf(judgement, known) : report, known);
}

/** Warns if `accept`, which reads the saved report, numbers findings differently, as when one has become known. */
async function numbersNotice(report: Report, history: string): Promise<string | null> {
  const path = join(dirname(history), "report.json");
  const saved = await readReport(path).catch(() => report);
  const [now, then] = [numberedFindings(report).length, numberedFindings(saved).length];
  if (now === 0 || now === then) return null;
  return escaped(`note: the run had other numbers. To list them: ${ownCommand("accept")} --report ${shellWord(path)}`);
}

async function otherPartsNotice(history: string): Promise<string | null> {
  const [first] = await partsBeside(history);
  if (first === undefined) return null;
  return escaped(
    `note: this history has only the part ${first.name}. For all parts: ${ownCommand("check")} ${shellWord(dirname(history))}`,
  );
}
