/** `idemproof init`. With `--run`, a quick run of the new file follows, and gives the exit code. */
import { Command } from "commander";
import { SEED_MAX } from "../api/run/run-size.ts";
import { partsAt, type TargetPart } from "../api/target/target-parts.ts";
import { Failure } from "../core/fail.ts";
import { HandOver } from "../init/hand-over.ts";
import { initAndPrint } from "../init/init.ts";
import { addInitOptions, databaseOf, type InitOptions } from "../init/options.ts";
import { budgetOf } from "./options/budget.ts";
import { folderPath, upTo } from "./options/options.ts";

interface Options extends InitOptions {
  readonly seed?: number;
  readonly budget?: number;
  readonly bail?: boolean;
  readonly reportDir?: string;
}

export function initCommand(): Command {
  const command = new Command("init")
    .argument(
      "[source...]",
      "an OpenAPI, HAR, Postman, or .http file, a URL, a webhook payload, or a curl command after --. To complete an existing target file, give its path as the first argument (default: the project in this folder)",
    )
    .option("--run", "also do a quick run, and exit with its verdict");
  return addInitOptions(command)
    .option("--seed <number>", "the random seed, to repeat a run (default: a new one)", upTo(SEED_MAX, 0))
    .option("--budget <time>", "limit the run to this time, such as 5m", budgetOf)
    .option("--bail", "stop at the first failure")
    .option("--report-dir <path>", "the report folder (default: reports/latest)", folderPath)
    .action((words: readonly string[], options: Options) => (options.run ? initAndRun : initAlone)(words, options));
}

async function initAlone(words: readonly string[], options: Options): Promise<void> {
  const { seed, budget, bail, reportDir } = options;
  for (const [name, value] of Object.entries({ seed, budget, bail, "report-dir": reportDir }))
    if (value !== undefined) throw new Failure("usage", `found --${name} without --run, expected --run too`);
  await initAndPrint(words, options);
}

async function initAndRun(words: readonly string[], options: Options): Promise<void> {
  const { seed, budget, bail = false, json = false, allowHost = [], reportDir = "reports/latest" } = options;
  await using handOver = new HandOver(reportDir);
  const path = await initAndPrint(words, options, handOver);
  if (path === null)
    throw new Failure(
      "usage",
      "--run: init has tried no request, so nothing can run. Name the service with --start or --url, and a request that writes",
    );
  const [first, ...others] = await partsAt(path);
  const parts = [installed(first), ...others.map(installed)] as const;
  await handOver.started?.prepareFor(parts.map(({ target }) => target));
  const choices = {
    quick: true,
    minimise: true,
    updateRoutes: handOver.lacksSnapshots,
    isFirstRun: true,
    started: handOver.started,
    ...(seed !== undefined && { seed }),
    ...(budget !== undefined && { budget: performance.now() + budget }),
    ...(options.skipAddressCheck && { skipAddressCheck: true }),
    ...(first.target.file.start && options.database !== undefined && { database: databaseOf(options, true) }),
  };
  const { runAndPrint } = await import("./run.ts");
  await runAndPrint(parts, { ...choices, bail, json, allowHost, reportDir }, handOver.progress).catch(
    (error: unknown) => {
      if (error instanceof Failure && error.code === "not-ready") process.stderr.write(handOver.madeUpText);
      throw error;
    },
  );
}

/** Removes `start.install`, which `init` has already run. */
function installed(part: TargetPart): TargetPart {
  const { file } = part.target;
  if (file.start === undefined) return part;
  const { install: _install, built: _built, ...start } = file.start;
  return { ...part, target: { ...part.target, file: { ...file, start } } };
}
