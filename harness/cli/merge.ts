/** `idemproof merge <folders…>`: joins the shards of one run into one report with one exit code. */
import { join, resolve } from "node:path";
import { Command } from "commander";
import { worstOf } from "../api/finished-run.ts";
import { type FoundShards, findShards } from "../api/merge/find-shards.ts";
import { mergeLoads } from "../api/merge/merge-loads.ts";
import { mergeRuns } from "../api/merge/merge-runs.ts";
import type { MergeChoices } from "../api/merge/output.ts";
import { PAGE } from "../api/save-reports.ts";
import { exploredReport } from "../report/reporters/explored.ts";
import { loadMarkdown } from "../report/reporters/load-markdown.ts";
import { exitCodeOf } from "./exit.ts";
import { collect, folderPath } from "./options/options.ts";
import { writeJobSummary } from "./output/job-summary.ts";
import { printLoad } from "./output/load-report.ts";
import { openPage } from "./output/open-page.ts";
import { progressOn } from "./output/progress.ts";
import { printFolder, printReport, showOnGitHub, terminalOptions } from "./output/run-reports.ts";

interface Options extends MergeChoices {
  readonly json?: boolean;
  readonly open?: boolean;
}

export function mergeCommand(): Command {
  return new Command("merge")
    .argument("<folders...>", "the report folders of the shards, or folders that contain them")
    .option("--known <file>", "also accept the failures in this file, beside those of the shards (repeatable)", collect)
    .option("--fail-on-limits", "fail also on harm that the target file documents as a limit")
    .option("--baseline <load.json>", "for a load: show the change from this earlier load")
    .option("--report-dir <path>", "the folder for the merged reports", folderPath, "reports/merged")
    .option("--json", "print report.json or load.json instead of the readable report")
    .option("--open", "open the merged report in the browser")
    .action(async (folders: readonly string[], options: Options) => {
      const shards = await findShards(folders);
      process.exitCode = await (shards[0].mark.command === "load" ? printLoads : printRuns)(shards, options);
    });
}

async function printLoads(shards: FoundShards, options: Options): Promise<number> {
  const report = await mergeLoads(shards, options, (found, directory) => printLoad(found, directory, !!options.json));
  await writeJobSummary(loadMarkdown(report));
  if (options.open) await openPage(resolve(options.reportDir, "load.html"));
  return exitCodeOf(report.result);
}

async function printRuns(shards: FoundShards, options: Options): Promise<number> {
  const { json } = options;
  const { command, settings } = shards[0].mark;
  const isNarrowed = "--only" in settings || "--except" in settings;
  const progress = progressOn(process.stderr);
  const merged = await mergeRuns(shards, options, {
    progress,
    onJudged: ({ report, judgement, directory, result, stories }) => {
      progress.end();
      if (command !== "explore" || json)
        printReport(report, judgement, { json, directory, result, stories, isNarrowed });
      else process.stdout.write(exploredReport(report, terminalOptions(judgement, directory)));
    },
    onSaved: async ({ report, directory }) => {
      await showOnGitHub(report);
      printFolder({ json, directory });
      if (options.open) await openPage(join(directory, PAGE));
    },
  }).finally(progress.end);
  return exitCodeOf(worstOf(merged.map(({ result }) => result)));
}
