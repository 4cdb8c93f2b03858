/** `idemproof merge <folders…>`: joins the shards of one run into one report with one exit code. */

import { resolve } from "node:path";
import { Command } from "commander";
import { type FoundShards, findShards } from "../api/merge/find-shards.ts";
import { mergeLoads } from "../api/merge/merge-loads.ts";
import { mergeRuns } from "../api/merge/merge-runs.ts";
import type { MergeChoices } from "../api/merge/output.ts";
import { collect } from "../api/terminal/repeatable-options.ts";
import { exitCodeOf } from "../core/exit.ts";
import { loadMarkdown } from "../load/report/load-markdown.ts";
import { printLoad } from "./load/print-load.ts";
import { folderPath } from "./options/options.ts";
import { writeJobSummary } from "./output/job-summary.ts";
import { openPage } from "./output/open-page.ts";
import { runAndShow } from "./output/verdict.ts";

interface Options extends MergeChoices {
  readonly json?: boolean;
  readonly open?: boolean;
}

export function mergeCommand(): Command {
  return new Command("merge")
    .argument("<folders...>", "the shards' report folders, or their parents")
    .option("--known <file>", "also accept the failures in this known.json or report.json (repeatable)", collect)
    .option(
      "--fail-on-limits",
      "also fail for harm that the API documents, and that the target file therefore excuses under `limits`",
    )
    .option("--baseline <load.json>", "compare with this earlier load test")
    .option("--report-dir <path>", "the report folder", folderPath, "reports/merged")
    .option("--json", "print the result as JSON")
    .option("--open", "open the report in the browser")
    .action(async (folders: readonly string[], options: Options) => {
      const shards = await findShards(folders);
      await (shards[0].mark.command === "load" ? printLoads : printRuns)(shards, options);
    });
}

async function printLoads(shards: FoundShards, options: Options): Promise<void> {
  const report = await mergeLoads(shards, options, (found, directory) => printLoad(found, directory, !!options.json));
  await writeJobSummary(loadMarkdown(report));
  if (options.open) await openPage(resolve(options.reportDir, "load.html"));
  process.exitCode = exitCodeOf(report.result);
}

async function printRuns(shards: FoundShards, options: Options): Promise<void> {
  const { json, open } = options;
  const { command, settings } = shards[0].mark;
  const isNarrowed = "--only" in settings || "--except" in settings;
  const showing = { json, directory: resolve(options.reportDir), isNarrowed, open, isExplored: command === "explore" };
  // This signal never aborts. A merge starts nothing, so Ctrl-C can end the process at once.
  const { signal } = new AbortController();
  await runAndShow((observer) => mergeRuns(shards, options, observer), showing, signal);
}
