/** `idemproof load [target …]`: finds the rate at which a service breaks, and checks that it does no harm beyond it. */

import { Command, Option } from "commander";
import { DEFAULTS, type LoadChoices, planOf } from "../../api/load/load-choices.ts";
import { loadTarget } from "../../api/load/load-target.ts";
import { costOfLoad, fittedChoices } from "../../api/load/remote-choices.ts";
import { dryRunText } from "../../api/load/traffic-cost.ts";
import { SEED_MAX } from "../../api/run/run-size.ts";
import { partsAt, type TargetParts } from "../../api/target/target-parts.ts";
import { sourceArguments } from "../../api/target/target-source.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { progressOn } from "../../api/terminal/progress.ts";
import { collect, several } from "../../api/terminal/repeatable-options.ts";
import { exitCodeOf, exitCodes } from "../../core/exit.ts";
import { FAULT_IDS, type FaultId } from "../../load/fault-list.ts";
import { CONNECTIONS_MAX } from "../../load/load-plan.ts";
import { loadMarkdown } from "../../load/report/load-markdown.ts";
import type { LoadReport } from "../../load/report/load-report.ts";
import { PACES } from "../../load/report/measurement.ts";
import { budgetOf } from "../options/budget.ts";
import { durationMs } from "../options/duration.ts";
import { addEnvironmentOptions } from "../options/environment-options.ts";
import { folderPath, upTo } from "../options/options.ts";
import { addShardOptions } from "../options/shard.ts";
import { addTrafficOptions, type TrafficOptions } from "../options/traffic-options.ts";
import { writeJobSummary } from "../output/job-summary.ts";
import { faultsOf, millisecondsOf, mixOf, rateOf, stagesOf, startOf } from "./load-arguments.ts";
import { printLoad } from "./print-load.ts";

interface Options extends LoadChoices, TrafficOptions {
  readonly duration?: number;
  readonly budget?: number;
  readonly threshold?: readonly string[];
  readonly fault?: readonly FaultId[];
  readonly timeout?: number;
  readonly lateness?: number;
  readonly json?: boolean;
}

/** The progress interval. It gives a log a line at least every ten seconds, even on a busy machine. */
const PROGRESS_MS = 5_000;

/**
 * The process exits after this delay, even if work that missed the deadline still runs. The reaper process stops the
 * servers.
 */
const LEFTOVERS_MS = 2_000;

export function loadCommand(): Command {
  const { mix, timeoutMs, latenessMs } = DEFAULTS;
  const command = new Command("load")
    .argument("[targets...]", "the target file, or several to compare (default: ./target.yaml)")
    .option(
      "--rate <number>",
      "operations or journeys per second (default: search for the highest, unless --rate-limit or --max-objects is set)",
      rateOf,
    )
    .option("--stages <list>", "change the rate over time, as duration:rate pairs such as 30s:100,2m:1000", stagesOf)
    .option(
      "--connections <number>",
      "instead of a rate: how many requests, or users of a journey, run at once",
      upTo(CONNECTIONS_MAX),
    )
    .option(
      "--duration <time>",
      "how long to send (default: 30s; 60s with faults; 10s with --connections or after a search for the rate)",
      durationMs,
    )
    .option("--budget <time>", "limit the search for the highest rate to this time, such as 1m", budgetOf)
    .option(
      "--threshold <limit>",
      "a condition for passing, such as 'p99 < 250ms' or 'errors < 1%' (repeatable)",
      collect,
    )
    .option("--baseline <load.json>", "compare with this earlier load test")
    .option("--faults", "inject network faults and kill replicas")
    .option("--fault <id>", `inject only these faults: ${FAULT_IDS.join(", ")} (repeatable)`, faultsOf)
    .option(
      "--mix <shares>",
      `the percentage of operations that get a duplicate, a retry, or a changed payload (default: duplicates=${mix.duplicates},retries=${mix.retries},mismatches=${mix.mismatches})`,
      mixOf,
    )
    .addOption(
      new Option("--pace <gaps>", "the distribution of the time between operations (default: constant)").choices(PACES),
    )
    .option(
      "--operation <name>",
      "the operation or journey to send, or a mix such as order=70,capture=30 (default: a mix of the target file's first operation, its operations with `once`, and its `related` groups)",
      (text: string, before?: string) => (before === undefined ? text : `${before},${text}`),
    )
    .option("--route <route>", "play a journey only up to this route, such as 'POST /orders'")
    .option("--timeout <time>", `how long a client waits before it retries (default: ${timeoutMs}ms)`, millisecondsOf)
    .option(
      "--lateness <time>",
      `the longest delay (p99) with which Idemproof may start requests (default: ${latenessMs}ms)`,
      millisecondsOf,
    )
    .option("--seed <number>", "the random seed, to repeat a run (default: a new one)", upTo(SEED_MAX, 0))
    .option(
      "--metrics-port <port>",
      "serve the figures for Prometheus at http://127.0.0.1:<port>/metrics",
      upTo(65_535),
    )
    .option("--no-watch", "save CPU for the load by not watching tables and outbound calls")
    .option("--keep-history", "keep the history of every request");
  return addEnvironmentOptions(addShardOptions(addTrafficOptions(command)))
    .option("--start-at <time>", "when all shards start, such as 2030-01-31T12:00:00Z", startOf)
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several)
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest/load")
    .option("--json", "print the result as JSON")
    .action(async (paths: readonly string[], options: Options) => {
      process.exitCode = await load(paths, options);
    });
}

async function load(paths: readonly string[], options: Options): Promise<number> {
  const { duration, budget, threshold, fault, timeout, lateness, json, ...others } = options;
  const choices: LoadChoices = {
    ...others,
    ...(duration && { durationMs: duration }),
    ...(budget && { budgetMs: budget }),
    ...(threshold && { thresholds: threshold }),
    ...(fault && { faults: fault }),
    ...(timeout && { timeoutMs: timeout }),
    ...(lateness && { latenessMs: lateness }),
  };
  const files: TargetParts[] = [];
  for (const path of paths.length > 0 ? paths : [undefined]) files.push(await partsAt(path, options));
  if (options.dryRun) {
    for (const [{ target }] of files)
      process.stdout.write(
        dryRunText("load", target.remote, costOfLoad(planOf(fittedChoices(choices, target.remote))), json),
      );
    return exitCodeOf("pass");
  }
  const [signal, asJson] = [interruption(), json === true];
  const reports: LoadReport[] = [];
  const loadOne = async (parts: TargetParts, own: LoadChoices): Promise<LoadReport> => {
    const [[{ source }], progress] = [parts, progressOn(process.stderr, PROGRESS_MS)];
    const report = await loadTarget(parts, source ? sourceArguments(source) : [], own, {
      signal,
      progress,
      onConcluded: (concluded, directory) => {
        progress.end();
        if (files.length === 1 || !asJson) printLoad(concluded, directory, asJson);
      },
    }).finally(progress.end);
    reports.push(report);
    return report;
  };
  const [only, second] = files;
  const result =
    only && !second
      ? (await loadOne(only, choices)).result
      : await (await import("./several-loads.ts")).severalLoads(files, { choices, asJson, signal, loadOne });
  // Fixes the exit code now, so that a later signal cannot contradict the printed result.
  const code = signal.aborted && result !== "pass" ? exitCodes.interrupted : exitCodeOf(result);
  for (const report of reports) await writeJobSummary(loadMarkdown(report));
  setTimeout(() => process.exit(), LEFTOVERS_MS).unref();
  return code;
}
