/** `idemproof fuzz [target]`: runs generated sequences of requests and faults, and shrinks the first one that fails. */

import { resolve } from "node:path";
import { Command } from "commander";
import { type FuzzChoices, fuzzTarget } from "../api/fuzz/fuzz-target.ts";
import { CONCURRENCY_MAX, SEED_MAX, TIMEOUT_MS_MAX } from "../api/run/run-size.ts";
import { partsAt } from "../api/target/target-parts.ts";
import { collect, several } from "../api/terminal/repeatable-options.ts";
import { durationMs, upToMs } from "./options/duration.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { folderPath, TARGET_HELP, upTo } from "./options/options.ts";
import { addShardOptions } from "./options/shard.ts";
import { runAndShow } from "./output/verdict.ts";

interface Options extends FuzzChoices {
  readonly budget?: number;
  readonly timeout?: number;
  readonly json?: boolean;
}

export function fuzzCommand(): Command {
  const command = new Command("fuzz").argument("[target]", TARGET_HELP);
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
  const choices = { ...options, budgetMs: budget, ...(timeout !== undefined && { timeoutMs: timeout }) };
  await runAndShow((observer) => fuzzTarget(parts, choices, observer), { json, directory: resolve(options.reportDir) });
}
