/** The options of `idemproof bench`: how the command line describes them, and the arguments that repeat a bench. */

import { type Command, InvalidArgumentError, Option } from "commander";
import { accessArguments, type EnvironmentChoices } from "../../api/run/backends.ts";
import { SEED_MAX } from "../../api/run/run-size.ts";
import { collect, several } from "../../api/terminal/repeatable-options.ts";
import type { Volume } from "../../load/bench/report/storage-report.ts";
import { PACES, type Pace } from "../../load/report/measurement.ts";
import { typedMs, upToMs } from "../options/duration.ts";
import { addDatabaseOption } from "../options/environment-options.ts";
import { folderPath, upTo } from "../options/options.ts";
import { addTrafficOptions, type TrafficOptions } from "../options/traffic-options.ts";
import { retentionOf, volumeOf } from "./volume.ts";

export interface BenchArguments extends EnvironmentChoices, TrafficOptions {
  readonly rate?: number;
  readonly duration?: number;
  readonly pace: Pace;
  readonly seed?: number;
  readonly volume?: number;
  readonly retention?: number;
  readonly expired?: number;
  readonly operation?: string;
  readonly route?: string;
  readonly against?: string;
  readonly aa?: boolean;
  readonly threshold?: readonly string[];
  readonly lateness?: number;
  readonly reportDir: string;
  readonly timeout: number;
  readonly json?: boolean;
  readonly allowHost?: readonly string[];
}

/** The longest bench. The history of a longer one would not fit into memory. For soak tests, use `idemproof load`. */
const SECONDS_MAX = 3_600;
const TIMEOUT_MS = 10_000;
/** The upper limit of `--expired`. This many records take several gigabytes. */
const EXPIRED_MAX = 10_000_000;
const VOLUME_PER_DAY = 1_000_000;
const RETENTION_DAYS = 1;

/** The options of a bench without any flag. */
export const BENCH_DEFAULTS = { pace: "exponential", timeout: TIMEOUT_MS } as const;

export function addBenchOptions(command: Command): Command {
  const withLoad = command
    .option(
      "--rate <number>",
      "total requests per second (default: 20 % of the measured capacity, up to 150; with --url: 10; with --rate-limit: 60 % of the limit)",
      upTo(100_000),
    )
    .option(
      "--duration <time>",
      "how long to measure each route, after a warm-up (default: until the results are precise; 20s with --url; 60s with --threshold)",
      seconds,
    )
    .addOption(
      new Option("--pace <gaps>", "the distribution of the time between requests")
        .choices(PACES)
        .default(BENCH_DEFAULTS.pace),
    )
    .option("--seed <number>", "the random seed, to repeat a run (default: a new one)", upTo(SEED_MAX, 0))
    .option("--operation <name>", "the operation to measure (default: the first)")
    .addOption(
      new Option(
        "--route <route>",
        "which route of a journey to measure (default: every route with an idempotency key, if the target file has no operations)",
      ).conflicts(["operation", "expired"]),
    )
    .option(
      "--against <ref>",
      "also measure the merge base of this Git branch or commit, and fail if a key costs more now",
    )
    .option("--aa", "compare the baseline with itself (an A/A test), which must show no difference")
    .option(
      "--lateness <time>",
      "the longest delay (p99) with which Idemproof may start requests (default: relative to the measured latency)",
      upToMs(600_000),
    )
    .option(
      "--timeout <time>",
      "how long to wait for a response; a bare number is milliseconds",
      upToMs(600_000),
      TIMEOUT_MS,
    );
  const withStorage = withLoad
    .option(
      "--volume <number/time>",
      "your traffic, to estimate the storage for its keys (default: 1000000/day)",
      volumeOf,
    )
    .option("--retention <time>", "how long the service keeps a key (default: 24h)", retentionOf)
    .option(
      "--expired <number>",
      "insert this many keys that expire soon, and measure latency while the service deletes them",
      upTo(EXPIRED_MAX),
    );
  return addDatabaseOption(addTrafficOptions(withStorage))
    .option(
      "--threshold <limit>",
      "a condition for passing, such as 'first-use.p99.difference < 5ms', or with --against 'statements <= base + 1' (repeatable)",
      collect,
    )
    .option("--report-dir <path>", "the report folder", folderPath, "reports/latest/bench")
    .option("--json", "print the result as JSON")
    .option("--allow-host <host>", "allow requests to this remote host (repeatable)", several);
}

function seconds(text: string): number {
  const value = (typedMs(text) ?? Number(text.replace(/s$/, "")) * 1000) / 1000;
  if (value > 0 && value <= SECONDS_MAX) return value;
  throw new InvalidArgumentError(`Expected a number of seconds up to ${SECONDS_MAX}, or a time such as 5m.`);
}

/** The volume and retention for the storage projection. */
export function volumeIn({ volume, retention }: BenchArguments): Volume {
  return {
    perDay: volume ?? VOLUME_PER_DAY,
    retentionDays: retention ?? RETENTION_DAYS,
    isAssumed: volume === undefined && retention === undefined,
  };
}

/** The arguments that repeat a bench with the same seed. `words` name its targets. */
export function argumentsAgain(words: readonly string[], options: BenchArguments, seed: number): readonly string[] {
  const { rate, duration, pace, volume, retention, expired, operation, aa, threshold = [] } = options;
  return [
    ...words,
    ...(rate === undefined ? [] : ["--rate", String(rate)]),
    ...(duration === undefined ? [] : ["--duration", String(duration)]),
    ...["--pace", pace, "--seed", String(seed)],
    ...(volume === undefined ? [] : ["--volume", `${volume}/day`]),
    ...(retention === undefined ? [] : ["--retention", `${retention}d`]),
    ...(expired === undefined ? [] : ["--expired", String(expired)]),
    ...(operation === undefined ? [] : ["--operation", operation]),
    ...(options.route === undefined ? [] : ["--route", options.route]),
    ...(options.against === undefined ? [] : ["--against", options.against]),
    ...(aa ? ["--aa"] : []),
    ...threshold.flatMap((text) => ["--threshold", text]),
    ...(options.timeout === TIMEOUT_MS ? [] : ["--timeout", String(options.timeout)]),
    ...(options.lateness === undefined ? [] : ["--lateness", String(options.lateness)]),
    ...accessArguments(options),
  ];
}
