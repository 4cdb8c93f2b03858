/** `idemproof fuzz [target]`: runs generated sequences of requests and faults, and shrinks the first one that fails. */

import { resolve } from "node:path";
import { Command } from "commander";
import { type FuzzChoices, fuzzTarget } from "../api/fuzz/fuzz-target.ts";
import { CONCURRENCY_MAX, SEED_MAX, TIMEOUT_MS_MAX } from "../api/run/run-size.ts";
import { partsAt } from "../api/target/target-parts.ts";
import { interruption } from "../terminal/interruption.ts";
import { progressOn } from "../terminal/progress.ts";
import { collect, several } from "../terminal/repeatable-options.ts";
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
    "a target file, or a folder with a target.yaml (default: the reference target)",
  );
  return addShardOptions(addEnvironmentOptions(command), "the search")
    .option(
      "--budget <time>",
      "how long to search, such as 30s or 10m; shrinking can add a minute (default: 2m)",
      durationMs,
    )
    .option("--route <text>", "test only this route, such as 'POST /orders/:id/ship' or /ship (repeatable)", collect)
    .option("--seed <number>", "seed for the sequences (default: a new one, which the report names)", upTo(SEED_MAX, 0))
    .option(
      "--concurrency <number>",
      "run at most this many sequences at once (default: up to 24)",
      upTo(CONCURRENCY_MAX, 2),
    )
    .option(
      "--timeout <time>",
      "how long a request waits for its response (default: as in run)",
      upToMs(TIMEOUT_MS_MAX),
    )
    .option("--allow-host <host>", "allow tests of this host outside this machine (repeatable)", several)
    .option("--report-dir <path>", "the folder for the history and the reports", folderPath, "reports/latest")
    .option("--json", "print report.json instead of the readable report")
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
