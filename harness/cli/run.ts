/** `idemproof run [target.yaml]`: plays the scenarios, judges what happened, and writes the reports. */
import { join, relative, resolve } from "node:path";
import { Command } from "commander";
import { chosenTarget } from "../api/chosen-target.ts";
import type { DirectOptions } from "../api/direct-target.ts";
import { run } from "../api/engine.ts";
import { checkHosts } from "../api/hosts.ts";
import { knownReports } from "../api/known-reports.ts";
import { keepFailures } from "../api/open-failures.ts";
import { version } from "../api/package.ts";
import { loadScenarios } from "../api/scenarios.ts";
import { sourceArguments, sourceOf } from "../api/target-source.ts";
import { invariants } from "../judge/invariants/list.ts";
import type { Judgement } from "../judge/judge.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import { outlineOf } from "../play/outline.ts";
import { ReportDirectory } from "../recording/report-directory.ts";
import { reportOf } from "../report/make-report.ts";
import { budgetOf } from "./budget.ts";
import { exitCodeOf, exitCodes, worse } from "./exit.ts";
import { interruption } from "./interruption.ts";
import { keepUntilStopped } from "./keep.ts";
import { addLabOptions, backendsOf, type LabChoices, labArguments } from "./lab-options.ts";
import { openPage } from "./open-page.ts";
import {
  addSizeOptions,
  collect,
  folderPath,
  type SizeOptions,
  several,
  shellWord,
  sizeArguments,
  sizeOf,
  upTo,
} from "./options.ts";
import { outlineText } from "./outline-text.ts";
import { ownCommand } from "./own-command.ts";
import { progressOn } from "./progress.ts";
import { recipeOf } from "./recipe.ts";
import { PAGE, printReport, writeReports } from "./run-reports.ts";

interface Options extends SizeOptions, LabChoices, DirectOptions {
  readonly only?: readonly string[];
  readonly except?: readonly string[];
  readonly budget?: number;
  readonly known?: readonly string[];
  readonly dryRun?: boolean;
  readonly keep?: boolean;
  readonly json?: boolean;
  readonly failOnLimits?: boolean;
  readonly open?: boolean;
  readonly reportDir: string;
  readonly timeout: number;
  readonly allowHost?: readonly string[];
}

export function runCommand(): Command {
  const command = new Command("run")
    .description("play the scenarios against a target, judge what happened, and write the reports")
    .argument(
      "[target]",
      "a target file, a folder with a target.yaml, or a name from `idemproof list targets` (default: reference)",
    );
  return addLabOptions(addSizeOptions(command))
    .option("--only <scenario>", "play only these scenarios (repeatable, or separated by commas)", several)
    .option("--except <scenario>", "leave out these scenarios (repeatable, or separated by commas)", several)
    .option("--budget <time>", "begin no scenario that would end later than this, such as 5m", budgetOf)
    .option("--known <report.json>", "fail only for violations that this earlier report lacks (repeatable)", collect)
    .option("--dry-run", "send nothing, and say how many requests and which faults a run would have")
    .option(
      "--keep",
      "after a failure, leave the databases and replicas running until Ctrl-C, and print how to connect",
    )
    .option("--report-dir <path>", "the folder for the history and the reports", folderPath, "reports/latest")
    .option("--timeout <ms>", "how long to wait for an answer", upTo(600_000), 10_000)
    .option("--json", "print report.json instead of the readable report")
    .option("--fail-on-limits", "fail also on harm that the target file documents as a limit")
    .option("--open", "open report.html in the browser when the run has ended")
    .option("--allow-host <host>", "allow tests of this host outside this machine (repeatable)", several)
    .option(
      "--url <url>",
      "test a running target without a target file (repeatable, one URL for each replica)",
      several,
    )
    .option("--request <line>", "with --url: method and path, such as 'POST /orders'")
    .option("--body <text>", "with --url: the body, or @file to read it from a file")
    .option("--header <line>", "with --url: a header that identifies the caller, 'name: value' (repeatable)", collect)
    .option("--success <status>", "with --url: statuses that acknowledge the operation (default: 200,201,202)", several)
    .option(
      "--outcome <pointer>",
      "with --url: fields that the target must fingerprint, such as /amount (repeatable)",
      several,
    )
    .option("--contract <id>", "with --url: the contract that the target must keep (default: strict)")
    .action(async (path: string | undefined, options: Options) => {
      process.exitCode = await runEachPart(path, options);
    });
}

/** A file can have deliveries beside its operations. They keep another contract, so they get a run and reports of their own. */
async function runEachPart(path: string | undefined, options: Options): Promise<number> {
  const target = await chosenTarget(path, options);
  const exitCode = await runOnce(target, path, options);
  if (target.alsoHas === undefined || exitCode === exitCodes.interrupted) return exitCode;
  const part = `${path}#${target.alsoHas}`;
  const reportDir = join(options.reportDir, target.alsoHas);
  return worse(exitCode, await runOnce(await chosenTarget(part), part, { ...options, reportDir }));
}

async function runOnce(target: DescribedTarget, path: string | undefined, options: Options): Promise<number> {
  checkHosts(target.file, options.allowHost ?? []);
  const scenarios = await loadScenarios(options.only, options.except);
  const size = sizeOf(options, options.only === undefined);
  if (options.dryRun) {
    process.stdout.write(outlineText(outlineOf(target, scenarios, size), options.json === true));
    return exitCodes.pass;
  }
  const compared = await knownReports(options.known);
  const progress = progressOn(process.stderr);
  const signal = interruption();
  const directory = resolve(options.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  const source = sourceOf(target, path, options);
  /** Prints and writes the reports, and returns the exit code. */
  const conclude = async (judgement: Judgement): Promise<number> => {
    progress.end();
    const report = compared(reportOf(judgement));
    printReport(report, judgement, { json: options.json, directory });
    await writeReports(report, judgement, directory);
    if (!options.json) process.stdout.write(`reports in ${relative(process.cwd(), directory) || "."}\n`);
    await keepFailures(report, directory);
    if (options.open) await openPage(join(directory, PAGE));
    if (signal.aborted) return exitCodes.interrupted;
    const fails = options.failOnLimits === true && report.limits !== undefined;
    return fails ? exitCodes.violated : exitCodeOf(report.known?.result ?? judgement.result);
  };
  let exitCode: number | undefined;
  const judgement = await run(target, scenarios, invariants, {
    size: { ...size, scenariosUntil: options.budget },
    backends: backendsOf(options),
    timeoutMs: options.timeout,
    directory,
    version,
    command: [
      ownCommand(),
      ...[...sourceArguments(source), ...sizeArguments(options), ...labArguments(options)].map(shellWord),
    ].join(" "),
    recipe: recipeOf(target, source, { size, timeoutMs: options.timeout, directory }),
    signal,
    progress,
    // A target that the run did not start keeps running anyway.
    ...(options.keep &&
      target.file.start !== undefined && {
        whileUp: async (judged, copies) => {
          exitCode = await conclude(judged);
          if (exitCode === exitCodes.violated) await keepUntilStopped(judged, copies, directory, signal);
        },
      }),
  }).finally(progress.end);
  return exitCode ?? conclude(judgement);
}
