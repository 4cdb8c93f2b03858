/** `idemproof fuzz [target]`: runs generated sequences of requests and faults, and shrinks the first one that fails. */

import { resolve } from "node:path";
import { Command } from "commander";
import { type FuzzChoices, fuzzTarget } from "../api/fuzz/fuzz-target.ts";
import { CONCURRENCY_MAX, SEED_MAX, TIMEOUT_MS_MAX } from "../api/run/run-size.ts";
import { partsAt } from "../api/target/target-parts.ts";
import { interruption } from "../api/terminal/interruption.ts";
import { progressOn } from "../api/terminal/progress.ts";
import { collect, several } from "../api/terminal/repeatable-options.ts";
import { durationMs, upToMs } from "./options/duration.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { folderPath, upTo } from "./options/options.ts";
import { addShardOptions } from "./options/shard.ts";
import { showVerdict } from "./output/verdict.ts";

interface Options extends FuzzChoices {
  readonly budget?: number;
  readonly timeout?: number;
  readonly json?: boolean;
}

export function fuzzCommand(): Command {
  const command = new Command("fuzz").argument(
    "[target]",
    "a target file, its folder, or a name from `idemproof list targets` (default: reference)",
  );
  return addShardOptions(addEnvironmentOptions(command))
    .option("--budget <time>", "how long to search; shrinking can add a minute (default: 2m)", durationMs)
    .option("--route <text>", "test only this route, such as 'POST /orders' (repeatable)", collect)
    .option("--seed <number>", "the random seed, to repeat a run (default: a new one)", upTo(SEED_MAX, 0))
    .option(
      "--concurrency <number>",
      "run at most this many sequences at once (default: up to 24)",
      upTo(CONCURRENCY_MAX, 2),
    )
    .option(
      "--timeout <time>",
      "how long to wait for a response (default: 10s, more for a slow service)",
      upToMs(TIMEOUT_MS_MAX),
    )
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest")
    .option("--json", "print the result as JSON")
    .action(fuzz);
}

async function fuzz(path: string | undefined, { budget, timeout, json, ...options }: Options): Promise<void> {
  const parts = await partsAt(path);
  const progress = progressOn(process.stderr);
  const signal = interruption();
  const choices = { ...options, budgetMs: budget, ...(timeout !== undefined && { timeoutMs: timeout }) };
  await fuzzTarget(parts, choices, {
    signal,
    progress,
    onJudged: (whole) => {
      progress.end();
      return showVerdict(whole, { json, directory: resolve(options.reportDir) });
    },
  }).finally(progress.end);
}
