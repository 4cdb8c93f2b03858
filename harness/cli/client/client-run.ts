/**
 * A whole run of `client` or `stutter`: runs the scenarios, reads the history back, judges it, and writes the reports.
 */

import { join, resolve } from "node:path";
import { knownFiles, withKnown } from "../../api/failures/known-reports.ts";
import { version } from "../../api/package.ts";
import { saveReports } from "../../api/reports/save-reports.ts";
import { saveThenShow } from "../../api/reports/save-then-show.ts";
import { storedRun } from "../../api/stored-run.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { progressOn } from "../../api/terminal/progress.ts";
import { type ClientRunner, type ClientRunOptions, runClientScenarios } from "../../clients/play/run-client.ts";
import { exitCodeOf } from "../../core/exit.ts";
import { Failure } from "../../core/fail.ts";
import { suggestions } from "../../core/nearest-name.ts";
import { emptyOf, makeLogs, ReportDirectory, RUN_FILES } from "../../history/report-directory.ts";
import { UNDISTURBED } from "../../model/client/client-history.ts";
import type { Report } from "../../report/report.ts";
import { withoutPass } from "../../report/without-pass.ts";
import { printReport, showOnGitHub } from "../output/run-reports.ts";
import type { ChosenProgram, ProgramOptions } from "./client-options.ts";

/** Returns the exit code. */
export async function runProgram(
  whole: ClientRunner,
  chosen: ChosenProgram & Pick<ClientRunOptions, "sandbox">,
  options: ProgramOptions,
): Promise<number> {
  const run = narrowed(whole, options);
  const known = await knownFiles(options.known);
  const progress = progressOn(process.stderr);
  const signal = interruption();
  const directory = resolve(options.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  const running = scenarioRunReport(run, {
    ...chosen,
    port: options.port,
    directory,
    signal,
    onScenario: progress.scenario,
  });
  const report = await saveThenShow(withKnown(await running.finally(progress.end), known), {
    signal,
    withoutPass,
    save: (found) => saveReports(found, null, directory),
    show: (found) => printReport(found, null, { json: options.json, directory }),
  });
  await showOnGitHub(report);
  return exitCodeOf(report.known?.result ?? report.verdict);
}

export async function scenarioRunReport(
  run: ClientRunner,
  options: Omit<ClientRunOptions, "version">,
): Promise<Report> {
  await emptyOf(options.directory, RUN_FILES);
  await makeLogs(join(options.directory, "logs"));
  return (await storedRun(await runClientScenarios(run, { ...options, version }))).report;
}

/** Applies `--only` and `--except`. Always keeps the fault-free scenario, because it is the baseline for the others. */
export function narrowed(
  run: ClientRunner,
  { only, except = [] }: Pick<ProgramOptions, "only" | "except">,
): ClientRunner {
  const known = run.scenarios.map(({ id }) => id);
  const unknown = [...(only ?? []), ...except].filter((id) => !known.includes(id));
  if (unknown.length > 0) {
    throw new Failure(
      "usage",
      `found ${unknown.join(", ")}, expected one of the scenarios ${known.join(", ")}${suggestions(unknown, known)}`,
    );
  }
  const isChosen = (id: string): boolean =>
    id === UNDISTURBED || ((only ?? known).includes(id) && !except.includes(id));
  return { ...run, scenarios: run.scenarios.filter(({ id }) => isChosen(id)) };
}
