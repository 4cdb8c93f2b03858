/** `idemproof run [target.yaml]`: runs the scenarios, judges what happened, and writes the reports. */

import { resolve } from "node:path";
import { Command, Option } from "commander";
import { lastTargetIn, REPORT_DIR, withKeptOptions } from "../api/resume/kept-options.ts";
import { TIMEOUT_MS_MAX, WORKERS_MAX } from "../api/run/run-size.ts";
import { outlinesOf, type RunChoices, runTarget } from "../api/run/run-target.ts";
import { type DirectOptions, isDirect } from "../api/target/direct-options.ts";
import { partsAt, type TargetParts } from "../api/target/target-parts.ts";
import { interruption } from "../api/terminal/interruption.ts";
import { progressOn } from "../api/terminal/progress.ts";
import { collect, several } from "../api/terminal/repeatable-options.ts";
import { isVerbose } from "../api/terminal/verbose.ts";
import { keepUntilStopped } from "./keep.ts";
import { budgetOf } from "./options/budget.ts";
import { upToMs } from "./options/duration.ts";
import { addEnvironmentOptions } from "./options/environment-options.ts";
import { addSizeOptions, folderPath, TARGET_HELP, upTo } from "./options/options.ts";
import { addShardOptions } from "./options/shard.ts";
import { addUrlOptions } from "./options/url-options.ts";
import { showCost } from "./output/cost-line.ts";
import { againCommandOf, knownNotice } from "./output/known-notice.ts";
import { outlineText } from "./output/outline-text.ts";
import { showVerdict } from "./output/verdict.ts";
import { forUpdate, updateRoutes } from "./update-routes.ts";

interface Options extends RunChoices, DirectOptions {
  readonly budget?: number;
  /** `npm start` names `reference` in this way, so that `npm start -- other.yaml` can name another target. */
  readonly defaultTarget?: string;
  readonly dryRun?: boolean;
  readonly keep?: boolean;
  readonly json?: boolean;
  readonly open?: boolean;
  readonly timeout?: number;
  readonly updateRoutes?: boolean;
  /** The run of `init --run`. */
  readonly isFirstRun?: boolean;
}

export function runCommand(): Command {
  const command = new Command("run").argument("[target]", TARGET_HELP);
  addShardOptions(addEnvironmentOptions(addSizeOptions(command)))
    .option("--route <text>", "test only this route, such as 'POST /orders' (repeatable)", collect)
    .option("--against <ref>", "test what changed since this Git branch or commit, and fail only for new problems")
    .option("--since <ref>", "like --against, but also fail for the old problems of the changed routes")
    .option("--update-routes", "save what each route does now in *.routes.yaml, for later runs to compare")
    .option("--only <scenario>", "run only these scenarios (repeatable, or comma-separated)", several)
    .option("--except <scenario>", "skip these scenarios (repeatable, or comma-separated)", several)
    .option("--budget <time>", "limit the run to this time, such as 5m", budgetOf)
    .option("--resume", "continue the last run's unfinished trials, unless the code has changed")
    .option("--bail", "stop at the first failure")
    .option(
      "--workers <n>",
      "share a journey's routes among n processes (default: by cores and memory)",
      upTo(WORKERS_MAX),
    )
    .option("--no-minimise", "do not shrink a failure to its fewest steps, and write no script to reproduce it")
    .addOption(new Option("--default-target <target>").hideHelp())
    .option("--known <file>", "do not fail for the failures in this known.json or report.json (repeatable)", collect)
    .option("--dry-run", "print the planned requests and faults, and send nothing")
    .option("--keep", "after a failure, keep the service and databases running until Ctrl-C")
    .option("--report-dir <path>", "the report folder", folderPath, REPORT_DIR)
    .option(
      "--timeout <time>",
      "how long to wait for a response (default: 10s, more for a slow service)",
      upToMs(TIMEOUT_MS_MAX),
    )
    .option("--json", "print the result as JSON")
    .option(
      "--fail-on-limits",
      "also fail for harm that the API documents, and that the target file therefore excuses under `limits`",
    )
    .option("--open", "open the report in the browser")
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several);
  return addUrlOptions(command).action(async (given: string | undefined, options: Options) => {
    const path = given ?? impliedTarget(options);
    await runAndPrint(await partsAt(path, options), options);
  });
}

function impliedTarget(options: Options): string | undefined {
  if (isDirect(options)) return undefined;
  return (options.resume ? lastTargetIn(options.reportDir) : undefined) ?? options.defaultTarget;
}

export async function runAndPrint(
  parts: TargetParts,
  options: Options,
  progress = progressOn(process.stderr),
): Promise<void> {
  const { json = false } = options;
  const minimise = options.minimise ? undefined : false;
  const choices = withKeptOptions(parts, {
    ...options,
    minimise,
    budgetMs: options.budget,
    timeoutMs: options.timeout,
  });
  if (options.dryRun) {
    for (const outline of await outlinesOf(parts, choices)) process.stdout.write(outlineText(outline, json));
    return;
  }
  const signal = interruption();
  const marked = options.updateRoutes ? forUpdate(parts, choices, !options.isFirstRun) : parts;
  const done = await runTarget(marked, choices, {
    signal,
    progress,
    onJudged: async (whole) => {
      progress.end();
      if (options.updateRoutes) await updateRoutes(marked, whole, choices);
      const isNarrowed = Boolean(choices.only ?? choices.except);
      const isRateLimited = whole.report.routes?.some(({ doubts }) => doubts?.some((one) => one.isRateLimited));
      const ofLimit = isRateLimited && (await import("../init/rate-limit-notice.ts")).rateLimitNotice(parts[0].target);
      return showVerdict(whole, {
        json,
        directory: resolve(options.reportDir),
        isNarrowed,
        again: againCommandOf(whole, choices),
        notice: [ofLimit, knownNotice(parts[0], whole)].filter(Boolean).join("\n"),
        open: options.open,
      });
    },
    ...(options.keep && {
      inspect: ({ judgement, directory }, copies) => keepUntilStopped(judgement, copies, directory, signal),
    }),
  }).finally(progress.end);
  await showCost(parts, done, choices, signal);
  if (isVerbose()) process.stderr.write(progress.times.text());
}
