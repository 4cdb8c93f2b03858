/** `idemproof bench [target.yaml …]`: measures what idempotency keys cost under load. */

import { randomInt } from "node:crypto";
import { join, relative, resolve } from "node:path";
import { Command } from "commander";
import { startedForLoad } from "../../api/load/load-target.ts";
import { announceCost, dryRunText } from "../../api/load/traffic-cost.ts";
import { withoutSuites } from "../../api/load/without-suites.ts";
import { ownCommand } from "../../api/own-command.ts";
import { version } from "../../api/package.ts";
import { saveThenShow } from "../../api/reports/save-then-show.ts";
import { backendsOf } from "../../api/run/backends.ts";
import { SEED_MAX } from "../../api/run/run-size.ts";
import { isDirect } from "../../api/target/direct-options.ts";
import { checkHosts } from "../../api/target/hosts.ts";
import { checkHasKeys } from "../../api/target/part-scenarios.ts";
import { partsAt, type TargetPart, type TargetParts } from "../../api/target/target-parts.ts";
import { sourceArguments } from "../../api/target/target-source.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { progressOn } from "../../api/terminal/progress.ts";
import { exitCodeOf } from "../../core/exit.ts";
import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { warn } from "../../core/warning.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import { limitsOf } from "../../load/bench/against/growth-limit.ts";
import { bench } from "../../load/bench/bench.ts";
import type { BenchOptions } from "../../load/bench/bench-options.ts";
import { benchMarkdown } from "../../load/bench/report/bench-markdown.ts";
import type { BenchReport } from "../../load/bench/report/bench-report.ts";
import { benchWithoutPass } from "../../load/bench/report/without-pass.ts";
import { NoKeyedRoute } from "../../load/journeys/chosen-steps.ts";
import type { Target } from "../../model/target/target.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { writeJobSummary } from "../output/job-summary.ts";
import { addBenchOptions, argumentsAgain, type BenchArguments, volumeIn } from "./bench-arguments.ts";
import { printBench, writeBench } from "./bench-reports.ts";
import { remoteLoadOf } from "./remote-load.ts";

const NEED_STORES = ["route", "expired", "volume", "retention"] as const;

export function benchCommand(): Command {
  const command = new Command("bench").argument("[targets...]", "the target files to compare (default: ./target.yaml)");
  return addBenchOptions(command).action(async (paths: readonly string[], options: BenchArguments) => {
    process.exitCode = await benchOnce(paths, options);
  });
}

async function benchOnce(paths: readonly string[], options: BenchArguments): Promise<number> {
  const { against, threshold = [], json = false } = options;
  // Reports a wrong threshold before any file is read.
  limitsOf(threshold, against !== undefined);
  checkCombination(paths, options);
  const files: TargetParts[] = [];
  for (const path of paths.length > 0 ? paths : [undefined]) files.push(await partsAt(path, options));
  if (options.dryRun) {
    const targets = partsIn(files, options).map(({ target }) => target);
    process.stdout.write(dryRunText("bench", targets[0]?.remote, remoteLoadOf(targets, options), json));
    return exitCodeOf("pass");
  }
  const report = await benchOf(files, options, interruption(), (found, directory) =>
    printBench(found, json, directory),
  );
  if (report === null) warn("no route has a key, so there is nothing to compare");
  else await writeJobSummary(benchMarkdown(report));
  return exitCodeOf(report?.result ?? "pass");
}

/** Runs a bench, and saves its reports. Returns null if `--against` finds no route with a key. */
export async function benchOf(
  files: readonly TargetParts[],
  options: BenchArguments,
  signal: AbortSignal,
  show: (report: BenchReport, directory: string) => void,
): Promise<BenchReport | null> {
  const ref = options.against;
  const { fixed: thresholds, growth: limits } = limitsOf(options.threshold ?? [], ref !== undefined);
  const parts = partsIn(files, options);
  const targets: readonly Target[] = parts.map(({ target }) => target);
  if (ref !== undefined) checkComparable(targets);
  const words = files.map(([{ source }]) => (source ? sourceArguments(source) : []));
  const remote = remoteLoadOf(targets, options);
  for (const { file } of targets) checkHosts(file, options.allowHost ?? []);
  if (options.expired !== undefined) checkFill(targets, options.operation);
  const progress = progressOn(process.stderr);
  const directory = resolve(options.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  await using against =
    ref === undefined || parts[0] === undefined
      ? undefined
      : new (await import("../../api/against/bench-base.ts")).BenchBase(parts[0], {
          ref,
          limits,
          directory,
          signal,
          progress,
        });
  const seed = options.seed ?? randomInt(SEED_MAX);
  const settings: BenchOptions = {
    load: {
      rate: remote?.rate ?? options.rate ?? null,
      durationMs: remote?.durationMs ?? scaled(options.duration),
      pace: options.pace,
      seed,
    },
    volume: volumeIn(options),
    expired: options.expired ?? null,
    choices: { operation: options.operation, again: options.aa === true },
    thresholds,
    against,
    lateMicrosMax: scaled(options.lateness),
    backends: backendsOf(options),
    timeoutMs: options.timeout,
    directory,
    version,
    command: [ownCommand("bench"), ...argumentsAgain(words.flat(), options, seed).map(shellWord)].join(" "),
    checkCommand: (history) => `${ownCommand("check")} ${shellWord(relative(process.cwd(), join(directory, history)))}`,
    runCommand: (target) =>
      [ownCommand(), ...(words[targets.indexOf(target)] ?? words[0] ?? []).map(shellWord)].join(" "),
    signal,
    progress,
  };
  if (remote && targets[0]) announceCost("bench", targets[0], remote);
  const measuring = targets.some(({ file }) => file.journeys)
    ? (await import("../../load/bench/routes/route-bench.ts")).benchRoutes(targets, options.route, settings)
    : bench(targets, invariants, settings);
  const measured = await measuring.finally(progress.end).catch((error: unknown) => {
    // The job of a pull request must not fail in a service that has no key yet.
    if (error instanceof NoKeyedRoute && against && thresholds.length === 0) return null;
    throw error;
  });
  if (measured === null) return null;
  return await saveThenShow(measured, {
    signal,
    withoutPass: benchWithoutPass,
    save: (found) => writeBench(found, directory),
    show: (found) => show(found, directory),
  });
}

function checkCombination(paths: readonly string[], options: BenchArguments): void {
  if (options.rateLimit !== undefined && paths.length > 1)
    throw new Failure("usage", `--rate-limit: found ${paths.length} targets, expected one`);
  const flag = NEED_STORES.find((name) => options[name] !== undefined);
  if (flag !== undefined && isDirect(options))
    throw new Failure(
      "usage",
      `--${flag} does not apply with --url, because it needs the database of the service: leave it out, or use a target file`,
    );
}

function checkComparable(targets: readonly Target[]): void {
  if (targets.length > 1) throw new Failure("usage", `--against: found ${targets.length} targets, expected one`);
  if (targets[0]?.file.start === undefined)
    throw new Failure(
      "usage",
      "--against: the bench does not start this service, so it cannot start its base. Use a target file with `start`, or leave out --against",
    );
}

/**
 * All targets are measured in the same way. Journeys are used with `--route`, or if one target has nothing else.
 * Otherwise operations are used.
 */
function partsIn(files: readonly TargetParts[], { route, operation }: BenchArguments): readonly TargetPart[] {
  const isOfRoutes = route !== undefined || files.some(([{ target }]) => target.file.journeys);
  if (isOfRoutes && operation !== undefined)
    throw new Failure(
      "usage",
      "--operation: found a target file with only journeys, expected --route, such as --route 'POST /orders'",
    );
  return files.map((parts) => {
    const part = (isOfRoutes && parts.find((one) => one.target.file.journeys)) || parts[0];
    const { target } = part;
    if (target.file.journeys) return { ...part, target: startedForLoad(withoutSuites(target)) };
    if (isOfRoutes)
      throw new Failure(
        "usage",
        `${target.file.name}: found no \`journeys\`, expected them in each file to measure a route. For an operation, use --operation`,
      );
    checkHasKeys(target, "bench");
    return part;
  });
}

/** Seconds become milliseconds, and milliseconds become microseconds. */
function scaled(time: number | undefined): number | null {
  return time === undefined ? null : time * 1000;
}

function checkFill(targets: readonly Target[], name: string | undefined): void {
  const chosen = targets.map(({ file: { operations } }) => operations[name ?? Object.keys(operations)[0] ?? ""]);
  if (chosen.some((operation) => operation?.setup !== undefined))
    throw new Failure(
      "usage",
      "--expired: found an operation with `setup`, expected one without: the load during a cleanup has no known end. Choose another one with --operation",
    );
  if (targets.some(({ file: { records } }) => records && "fill" in records)) return;
  const where = targets.length === 1 ? "the target file" : "one of the target files";
  throw new Failure(
    "usage",
    `--expired: found no statement that adds expired records, expected one in ${where} (records.fill)`,
  );
}
