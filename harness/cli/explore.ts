/**
 * `idemproof explore [target]`: runs every interleaving of two requests, and repeats the first one that fails.
 */

import { resolve } from "node:path";
import { Command } from "commander";
import { type ExploreChoices, exploreTarget } from "../api/explore/explore-target.ts";
import { partsAt } from "../api/target/target-parts.ts";
import { interruption } from "../terminal/interruption.ts";
import { progressOn } from "../terminal/progress.ts";
import { durationMs } from "./options/duration.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { folderPath } from "./options/options.ts";
import { addShardOptions } from "./options/shard.ts";
import { showVerdict } from "./output/verdict.ts";

interface Options extends ExploreChoices {
  readonly budget?: number;
  readonly json?: boolean;
}

export function exploreCommand(): Command {
  const command = new Command("explore").argument(
    "[target]",
    "a target file, or a folder with a target.yaml (default: the reference target)",
  );
  return addShardOptions(addEnvironmentOptions(command), "the interleavings")
    .option(
      "--budget <time>",
      "how long the whole command may take, such as 20s or 5m (default: 20s, and up to 3m more to run every interleaving with at most one switch)",
      durationMs,
    )
    .option("--report-dir <path>", "the folder for the history and the reports", folderPath, "reports/latest")
    .option("--json", "print report.json instead of the readable report")
    .action(explore);
}

async function explore(path: string | undefined, options: Options): Promise<void> {
  const parts = await partsAt(path);
  const progress = progressOn(process.stderr);
  const signal = interruption();
  const choices = { ...options, budgetMs: options.budget };
  await exploreTarget(parts, choices, {
    signal,
    progress,
    onJudged: (whole) => {
      progress.end();
      return showVerdict(whole, { json: options.json, directory: resolve(options.reportDir), isExplored: true });
    },
  }).finally(progress.end);
}
