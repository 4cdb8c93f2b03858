/**
 * Measures how early a run finds each defect, in seconds and in executed trials. Each argument is the history file of a
 * finished run, or a target file. For a target file, this script first makes a quick run. `--beside` repeats that run
 * with another build of Idemproof, for comparison.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { Command } from "commander";
import { escaped } from "../../core/escaped.ts";
import { messageOf } from "../../core/fail.ts";
import { findingsOverTime, findingsTable } from "./findings-over-time.ts";

const OWN = fileURLToPath(new URL("../../cli/main.js", import.meta.url));
const REPORTS = resolve("reports/findings");

const command = new Command("npm run bench:findings --")
  .argument("<files...>", "target files with journeys, or the history.ndjson of runs")
  .option("--budget <time>", "for each run, with the start of its service", "5m")
  .option("--beside <folder>", "a built clone of Idemproof that runs each target file too")
  .parse();
const { budget, beside } = command.opts<{ budget: string; beside?: string }>();
const builds = [OWN, ...(beside ? [resolve(beside, "dist/harness/cli/main.js")] : [])];

async function historyOf(target: string, build: string): Promise<string> {
  await mkdir(REPORTS, { recursive: true });
  const reportDir = await mkdtemp(join(REPORTS, `${basename(dirname(target))}-`));
  const words = [build, "run", target, "--quick", "--seed", "7", "--budget", budget, "--report-dir", reportDir];
  spawnSync(process.execPath, words, { cwd: dirname(target), stdio: ["ignore", "ignore", "inherit"] });
  return join(reportDir, "history.ndjson");
}

async function print(history: string, heading: string): Promise<void> {
  process.stdout.write(`${escaped(heading)}\n${findingsTable(await findingsOverTime(history))}\n\n`);
}

const missing = [...command.args, ...builds].find((path) => !existsSync(path));
if (missing) command.error(`${escaped(missing)} does not exist: correct the path, or build that clone`);
try {
  for (const path of command.args)
    if (path.endsWith(".ndjson")) await print(path, path);
    else for (const build of builds) await print(await historyOf(resolve(path), build), `${path} with ${build}`);
} catch (error) {
  command.error(messageOf(error));
}
