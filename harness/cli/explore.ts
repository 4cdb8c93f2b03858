/**
 * `idemproof explore [target]`: plays every order of the statements of two requests, and repeats the first order that
 * fails.
 */
import { join, resolve } from "node:path";
import { Command } from "commander";
import { chosenTarget } from "../api/chosen-target.ts";
import { type RunOptions, run } from "../api/engine.ts";
import { ExploreBudget } from "../api/explore-budget.ts";
import { keepFailures } from "../api/open-failures.ts";
import { forOrders, playOrderAgain } from "../api/order-again.ts";
import { version } from "../api/package.ts";
import { loadScenarios } from "../api/scenarios.ts";
import { sourceArguments, sourceOf } from "../api/target-source.ts";
import { Failure } from "../core/fail.ts";
import { invariants } from "../judge/invariants/list.ts";
import type { OrderLimits } from "../model/run/order.ts";
import type { Scenario } from "../model/run/scenario.ts";
import type { DescribedTarget } from "../model/target/target.ts";
import { ReportDirectory } from "../recording/report-directory.ts";
import { reportOf } from "../report/make-report.ts";
import { countOf } from "../report/replay.ts";
import type { Report } from "../report/report.ts";
import { exploredReport } from "../report/reporters/explored.ts";
import { jsonReport } from "../report/reporters/json.ts";
import { durationMs } from "./duration.ts";
import { exitCodeOf, exitCodes } from "./exit.ts";
import { interruption } from "./interruption.ts";
import { addLabOptions, backendsOf, type LabChoices, labArguments } from "./lab-options.ts";
import { folderPath, shellWord, sizeOf } from "./options.ts";
import { ownCommand } from "./own-command.ts";
import { progressOn } from "./progress.ts";
import { recipeOf } from "./recipe.ts";
import { terminalOptions, writeReports } from "./run-reports.ts";

const BUDGET_MS = 20_000;
const REPEATS = 10;
const TIMEOUT_MS = 10_000;

interface Options extends LabChoices {
  readonly budget?: number;
  readonly json?: boolean;
  readonly reportDir: string;
}

export function exploreCommand(): Command {
  const command = new Command("explore")
    .description("play every order of the statements that two requests send to the database")
    .argument("[target]", "a target file, or a folder with a target.yaml (default: the reference target)");
  return addLabOptions(command)
    .option(
      "--budget <time>",
      "how long the whole command may take, such as 20s or 5m (default: 20s, longer for a target that starts slowly)",
      durationMs,
    )
    .option("--report-dir <path>", "the folder for the history and the reports", folderPath, "reports/latest")
    .option("--json", "print report.json instead of the readable report")
    .action(async (path: string | undefined, options: Options) => {
      process.exitCode = await explore(path, options);
    });
}

async function explore(path: string | undefined, options: Options): Promise<number> {
  const ms = options.budget ?? BUDGET_MS;
  const budget = new ExploreBudget(ms, options.budget !== undefined);
  const target = await chosenTarget(path);
  if (target.file.start === undefined) {
    throw new Failure(
      "unavailable",
      `no order was played: ${target.file.name} is already running, so nothing can stand between it and its database. Say in \`start\` how to start it`,
    );
  }
  const scenarios = (await loadScenarios()).filter(({ usesGate }) => usesGate).map((one) => budget.limit(one));
  const progress = progressOn(process.stderr);
  const signal = interruption();
  const directory = resolve(options.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  const orders: OrderLimits = { switchesMax: null, ms, isWhole: true };
  const size = { ...sizeOf({ quick: true }, false), orders };
  const source = sourceOf(target, path, {});
  const runOptions: RunOptions = {
    size,
    backends: backendsOf(options),
    timeoutMs: TIMEOUT_MS,
    directory,
    version,
    command: [ownCommand(), ...[...sourceArguments(source), ...labArguments(options)].map(shellWord)].join(" "),
    recipe: recipeOf(target, source, { size, timeoutMs: TIMEOUT_MS, directory }),
    signal,
    progress,
  };
  try {
    const judgement = await run(forOrders(target), scenarios, invariants, runOptions);
    const found = reportOf(judgement);
    const report = { ...found, notes: [...found.notes, ...budget.notes] };
    const hasTime = !signal.aborted && budget.hasTimeForRepeats;
    const again = hasTime ? await withRepeats(report, target, scenarios, runOptions) : report;
    progress.end();
    process.stdout.write(
      options.json ? jsonReport(again) : exploredReport(again, terminalOptions(judgement, directory)),
    );
    await writeReports(again, judgement, directory);
    await keepFailures(again, directory);
    return signal.aborted ? exitCodes.interrupted : exitCodeOf(judgement.result);
  } finally {
    progress.end();
  }
}

/** Plays the order again that shows the first cause. */
async function withRepeats(
  report: Report,
  target: DescribedTarget,
  scenarios: readonly Scenario[],
  options: RunOptions,
): Promise<Report> {
  const [cause] = report.causes ?? [];
  const violation = report.invariants.flatMap(({ violations }) => violations).find(({ id }) => id === cause?.violation);
  const scenario = scenarios.find(({ id }) => id === violation?.scenario);
  if (violation?.order === undefined || scenario === undefined) return report;
  const { order } = violation;
  const directory = join(options.directory, "again");
  const { repeats } = await playOrderAgain(target, scenario, { ...violation, order }, REPEATS, {
    ...options,
    directory,
  });
  if (repeats.length === 0) return report;
  const again = { times: repeats.length, failed: countOf(repeats, "failed") };
  return {
    ...report,
    invariants: report.invariants.map((invariant) => ({
      ...invariant,
      violations: invariant.violations.map((one) => (one === violation ? { ...one, order: { ...order, again } } : one)),
    })),
  };
}
