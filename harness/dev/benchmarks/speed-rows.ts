/** The rows of `npm run bench:speed`: what each one runs, and which time of that run it measures. */
import { spawnSync } from "node:child_process";
import { closeSync, openSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { exitCodes } from "../../core/exit.ts";
import type { Report } from "../../report/report.ts";
import { type Cells, cellsOf } from "./cell-differences.ts";
import { findingsOverTime, findingsTable } from "./findings-over-time.ts";
import { playsIn } from "./play-count.ts";
import { readUsage, usageVariables } from "./usage-log.ts";

/** All paths are absolute. */
export interface Settings {
  /** The folders of two built clones. */
  readonly beside: string;
  readonly own: string;
  readonly project: string;
  readonly findings: readonly string[];
  readonly budget: string;
  /** More arguments for each command. */
  readonly words: readonly string[];
}

export interface Sample {
  readonly seconds: number;
  readonly cells?: Cells;
  /**
   * The seconds until each finding, by its title. If set, the run's time is that of the last finding that all runs
   * share, and not `seconds`.
   */
  readonly findings?: ReadonlyMap<string, number>;
  readonly details: string;
}

/** Makes one run, and keeps its output and its reports in `folder`. */
export type Side = (folder: string) => Promise<Sample>;

export interface Row {
  readonly title: string;
  /** The highest acceptable ratio of this build's time to that of release 0.11.0. */
  readonly goal: number;
  readonly before: Side;
  readonly after: Side;
}

interface Run {
  readonly command: readonly string[];
  readonly cwd: string;
  readonly env?: Readonly<Record<string, string>>;
}

const WORKERS = 4;
const VERDICT_CODES = [exitCodes.pass, exitCodes.violated, exitCodes.inconclusive];

export function rowsOf(settings: Settings): Readonly<Record<string, readonly Row[]>> {
  const { beside, own, project, findings, budget, words } = settings;
  const ofBuilds = (title: string, goal: number, side: (build: string) => Side): Row => {
    return { title, goal, before: side(beside), after: side(own) };
  };
  const script = (build: string, name: string): Run => ({ command: ["npm", "run", name, "--", ...words], cwd: build });
  const quick = (build: string, target: string, ...flags: string[]): Run => {
    const main = join(build, "dist", "harness", "cli", "main.js");
    return { command: [process.execPath, main, "run", target, "--quick", ...flags, ...words], cwd: dirname(target) };
  };
  const workers = (count: number): Side => busiestWorker(quick(own, project, "--workers", String(count)), count);
  return {
    demo: [ofBuilds("npm run demo", 0.6, (build) => wholeRun(script(build, "demo")))],
    quick: [ofBuilds(`a quick run of ${nameOf(project)}`, 0.65, (build) => wholeRun(quick(build, project)))],
    workers: [
      {
        title: `CPU time of one worker, and of the busiest of ${WORKERS}`,
        goal: 0.4,
        before: workers(1),
        after: workers(WORKERS),
      },
    ],
    start: [ofBuilds("npm start", 0.85, (build) => wholeRun(script(build, "start")))],
    test: [ofBuilds("npm test", 0.65, (build) => fastTests(script(build, "test")))],
    findings: findings.map((target) =>
      ofBuilds(`the last finding of ${nameOf(target)}`, 0.6, (build) =>
        lastFinding(quick(build, target, "--budget", budget)),
      ),
    ),
  };
}

function nameOf(target: string): string {
  return join(basename(dirname(target)), basename(target));
}

function wholeRun(run: Run): Side {
  return async (folder) => {
    const flags = ["--seed", "7", "--report-dir", join(folder, "reports")];
    const seconds = secondsOf({ ...run, command: [...run.command, ...flags] }, folder, VERDICT_CODES);
    const report = JSON.parse(await readFile(join(folder, "reports", "report.json"), "utf8")) as Report;
    const plays = await playsIn(historyIn(folder));
    const trials = report.routes?.flatMap(({ cells = [] }) => cells.flatMap((cell) => cell.trials)).length;
    const ofJourneys = plays > 0 ? `${trials} trials in cells, ${plays} plays, ` : "";
    const details = `${report.verdict}, ${ofJourneys}${report.attempts} requests`;
    return { seconds, cells: cellsOf(report), details };
  };
}

function busiestWorker(run: Run, count: number): Side {
  return async (folder) => {
    const log = join(folder, "usage.ndjson");
    const sample = await wholeRun({ ...run, env: usageVariables(log) })(folder);
    const times = readUsage(log).map(({ cpuSeconds }) => cpuSeconds);
    // A killed worker logs nothing, and it may have been the busiest.
    if (times.length < count)
      throw new Error(`found the CPU times of ${times.length} workers, expected ${count}: see ${folder}`);
    const each = `${times.map((one) => one.toFixed(1)).join(" + ")} s of CPU`;
    return { ...sample, seconds: Math.max(...times), details: `${sample.details}, ${each}` };
  };
}

function fastTests(run: Run): Side {
  return async (folder) => {
    // `npm test` builds first, which must not count.
    secondsOf({ ...run, command: ["npm", "run", "build"] }, folder, [0]);
    return { seconds: secondsOf(run, folder, [0]), details: "passed" };
  };
}

function lastFinding(run: Run): Side {
  return async (folder) => {
    const { details } = await wholeRun(run)(folder);
    const found = await findingsOverTime(historyIn(folder));
    const last = found.findings.at(-1);
    if (last === undefined) throw new Error(`the run in ${folder} has no finding: give a target file that fails`);
    // Remove the values in brackets at the end of a title, because they differ between trials.
    const findings = new Map(found.findings.map(({ title, seconds }) => [title.replace(/ \(.*\)$/, ""), seconds]));
    // Compare findings in place of cells, because which cells a run completes depends on its budget.
    const cells = new Map([...findings.keys()].map((title) => [title, "found"]));
    return { seconds: last.seconds, cells, findings, details: `${details}\n${findingsTable(found)}` };
  };
}

function historyIn(folder: string): string {
  return join(folder, "reports", "history.ndjson");
}

/** Returns the wall time of a command. Throws unless it exits with one of `codes`. */
function secondsOf({ command, cwd, env }: Run, folder: string, codes: readonly number[]): number {
  const [program = "", ...words] = command;
  const path = join(folder, "output.log");
  const output = openSync(path, "a");
  const from = performance.now();
  const { status, signal, error } = spawnSync(program, words, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["ignore", output, output],
  });
  closeSync(output);
  if (status !== null && codes.includes(status)) return (performance.now() - from) / 1000;
  throw new Error(`the command ended with ${error?.message ?? signal ?? `exit code ${status}`}: see ${path}`);
}
