/**
 * `idemproof explore [target]`: runs every interleaving of two requests, and repeats the first one that fails.
 */

import { resolve } from "node:path";
import { Command } from "commander";
import { type ExploreChoices, exploreTarget } from "../api/explore/explore-target.ts";
import { partsAt } from "../api/target/target-parts.ts";
import { durationMs } from "./options/duration.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { folderPath, TARGET_HELP } from "./options/options.ts";
import { addShardOptions } from "./options/shard.ts";
import { runAndShow } from "./output/verdict.ts";

interface Options extends ExploreChoices {
  readonly budget?: number;
  readonly json?: boolean;
}

export function exploreCommand(): Command {
  const command = new Command("explore").argument("[target]", TARGET_HELP);
  return addShardOptions(addEnvironmentOptions(command))
    .option(
      "--budget <time>",
      "the time limit (default: 20s; Idemproof adds up to 3m if it has not yet tried the simplest interleavings)",
      durationMs,
    )
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest")
    .option("--json", "print the result as JSON")
    .action(explore);
}

async function explore(path: string | undefined, options: Options): Promise<void> {
  const parts = await partsAt(path);
  const choices = { ...options, budgetMs: options.budget };
  const showing = { json: options.json, directory: resolve(options.reportDir), isExplored: true };
  await runAndShow((observer) => exploreTarget(parts, choices, observer), showing);
}
