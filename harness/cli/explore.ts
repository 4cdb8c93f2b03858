/**
 * `idemproof explore [target]`: runs every interleaving of two requests, and repeats the first one that fails.
 */

import { Command } from "commander";
import type { EnvironmentChoices } from "../api/backends.ts";
import { exploreTarget } from "../api/explore-target.ts";
import { partsAt } from "../api/target-parts.ts";
import { exploredReport } from "../report/reporters/explored.ts";
import { jsonReport } from "../report/reporters/json.ts";
import { exitCodeOf, exitCodes } from "./exit.ts";
import { interruption } from "./interruption.ts";
import { durationMs } from "./options/duration.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { folderPath } from "./options/options.ts";
import { progressOn } from "./output/progress.ts";
import { showOnGitHub, terminalOptions } from "./output/run-reports.ts";

interface Options extends EnvironmentChoices {
  readonly budget?: number;
  readonly json?: boolean;
  readonly reportDir: string;
}

export function exploreCommand(): Command {
  const command = new Command("explore").argument(
    "[target]",
    "a target file, or a folder with a target.yaml (default: the reference target)",
  );
  return addEnvironmentOptions(command)
    .option(
      "--budget <time>",
      "how long the whole command may take, such as 20s or 5m (default: 20s, and up to 3m more to run every interleaving with at most one switch)",
      durationMs,
    )
    .option("--report-dir <path>", "the folder for the history and the reports", folderPath, "reports/latest")
    .option("--json", "print report.json instead of the readable report")
    .action(async (path: string | undefined, options: Options) => {
      process.exitCode = await explore(path, options);
    });
}

async function explore(path: string | undefined, options: Options): Promise<number> {
  const parts = await partsAt(path);
  const progress = progressOn(process.stderr);
  const signal = interruption();
  const choices = { ...options, budgetMs: options.budget };
  const { result } = await exploreTarget(parts, choices, {
    signal,
    progress,
    onJudged: ({ report, judgement, directory }) => {
      progress.end();
      process.stdout.write(
        options.json ? jsonReport(report) : exploredReport(report, terminalOptions(judgement, directory)),
      );
    },
    onSaved: ({ report }) => showOnGitHub(report),
  }).finally(progress.end);
  return signal.aborted ? exitCodes.interrupted : exitCodeOf(result);
}
