/** What `idemproof load` and `load()` do: check the choices, run the load, and save its reports. */

import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { shellWord } from "../../core/shell-word.ts";
import { emptyOf, ReportDirectory } from "../../history/report-directory.ts";
import { withComparison } from "../../load/baseline/comparison.ts";
import { Deadline } from "../../load/deadline.ts";
import { runLoad } from "../../load/load.ts";
import type { LoadPlan } from "../../load/load-plan.ts";
import type { MetricsServer } from "../../load/metrics/metrics-server.ts";
import type { LoadOptions } from "../../load/ready-target.ts";
import type { LoadReport } from "../../load/report/load-report.ts";
import { LOAD_INTERRUPTED } from "../../load/report/load-words.ts";
import { checkOperationsOf } from "../../load/thresholds.ts";
import { type OperationMix, operationMixOf, type Weights, weightsOf } from "../../load/traffic/operation-mix.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { unusedKnownNotes } from "../failures/known-reports.ts";
import { ownCommand } from "../own-command.ts";
import { version } from "../package.ts";
import { saveThenShow } from "../reports/save-then-show.ts";
import { backendsOf } from "../run/backends.ts";
import type { Observer } from "../run/run-parts.ts";
import { beginShard, withSharedSeed } from "../shards/begin-shard.ts";
import { checkHosts } from "../target/hosts.ts";
import type { TargetPart } from "../target/target-parts.ts";
import { readBaseline } from "./baseline-file.ts";
import { argumentsOf, flagsOf, type LoadChoices, planOf } from "./load-choices.ts";
import { checkWindowsAreOurs, LOAD_FILES, pageCode, saveLoad, withEvidencePage } from "./load-files.ts";
import { costOfLoad, fittedChoices } from "./remote-choices.ts";
import { announceCost } from "./traffic-cost.ts";
import { withoutSuites } from "./without-suites.ts";

type Part = Pick<TargetPart, "target">;

export interface LoadObserver extends Pick<Observer, "signal" | "progress"> {
  /** Receives the final report. It is called even if saving fails, so that a full disk does not hide the result. */
  readonly onConcluded?: (report: LoadReport, directory: string) => void;
  /** For tests: overrides the two-minute deadline. */
  readonly endsWithinMs?: number;
}

/** `parts` are the parts of a target file. `words` are the command-line arguments that name the target. */
export async function loadTarget(
  parts: readonly [Part, ...Part[]],
  words: readonly string[],
  given: LoadChoices,
  { signal, progress, onConcluded, endsWithinMs }: LoadObserver,
): Promise<LoadReport> {
  const [{ target }] = parts;
  const choices = fittedChoices(given.runName === undefined ? given : withSharedSeed(given), target.remote);
  const plan = planOf(choices);
  checkHosts(target.file, choices.allowHost ?? []);
  const weights = choices.operation === undefined ? undefined : weightsOf(choices.operation);
  const run = await runnerOf(
    parts.map((part) => startedForLoad(part.target)),
    weights,
    plan,
  );
  const directory = resolve(choices.reportDir);
  await using _ = await ReportDirectory.claim(directory);
  await checkWindowsAreOurs(directory);
  await using metrics = await metricsAt(choices.metricsPort);
  const baseline = choices.baseline === undefined ? undefined : await readBaseline(choices.baseline, directory);
  const settings = {
    ...Object.fromEntries(Object.entries(flagsOf(choices)).map(([flag, values]) => [flag, values.join(" ")])),
    "start of the --baseline": baseline?.before.startedAt,
    "hash of the data file": target.rows?.digest,
    "--faults": choices.faults === true,
    "--no-watch": plan.watches ? undefined : true,
    "--start-at": plan.startAt === null ? undefined : new Date(plan.startAt).toISOString(),
  };
  const shard = await beginShard(
    directory,
    { ...choices, seed: plan.seed },
    { command: "load", target, files: LOAD_FILES, settings },
  );
  await emptyOf(directory, LOAD_FILES);
  const again = argumentsOf({ ...choices, ...(baseline && { baseline: baseline.file }) }, plan.seed);
  const command = [ownCommand("load"), ...[...words, ...again].map(shellWord)].join(" ");
  // An import error is reported later, when the page is written.
  await pageCode().catch(() => undefined);
  announceCost("load", target, costOfLoad(plan));
  using deadline = new Deadline(signal, endsWithinMs);
  const found = await run({
    plan,
    backends: backendsOf(choices),
    directory,
    version,
    command,
    shard,
    signal,
    deadline,
    progress,
    metrics,
  });
  const compared = withComparison(found, baseline, plan.changeLimits);
  // Skips the evidence page if time is short, because the load's own reports come first. `idemproof check` can write it
  // later.
  const report = deadline.leftMs("shutdown") > 0 ? await withEvidencePage(compared, directory) : compared;
  return await saveThenShow(report, {
    signal,
    withoutPass,
    save: (one) => saveLoad(one, directory),
    show: (one) => onConcluded?.(one, directory),
  });
}

/**
 * Chooses between operations and journeys. If the file has operations, they are sent unless `weights` names a journey.
 */
async function runnerOf(
  parts: readonly DescribedTarget[],
  weights: Weights | undefined,
  plan: LoadPlan,
): Promise<(options: LoadOptions) => Promise<LoadReport>> {
  const [first, ...others] = parts.filter(({ file }) => !file.journeys);
  const played = parts.find(({ file }) => file.journeys);
  const names = Object.keys(played?.file.journeys ?? {});
  const isOperation = (name: string): boolean => parts.some(({ file }) => Object.hasOwn(file.operations, name));
  if (plan.route !== undefined && played === undefined)
    throw new Failure("usage", "--route: found no journey in the target file. Choose an operation with --operation");
  const isJourney = plan.route !== undefined || names.some((name) => weights?.has(name) && !isOperation(name));
  if (first !== undefined && !isJourney) {
    const mix = operationMixOf([first, ...others], weights, whyNoGroups(plan));
    checkTarget(mix, plan);
    const notes = names.map((name) => `the journey ${name} was not played. --operation ${name} plays it`);
    return (options) =>
      runLoad({ ...mix, notes: [...mix.notes, ...notes, ...unusedKnownNotes(first, "load")] }, options);
  }
  const unknown = [...(weights?.keys() ?? [])].find((name) => !names.includes(name));
  if (played === undefined || unknown !== undefined)
    throw new Failure("usage", `--operation: found ${unknown}, expected only journeys: ${names.join(", ")}`);
  const { runJourneyLoad } = await import("../../load/journeys/journey-load.ts");
  const target = withoutSuites(played, weights?.keys());
  const evenly = new Map(Object.keys(target.file.journeys ?? {}).map((name) => [name, 1]));
  return (options) => runJourneyLoad(target, weights ?? evenly, options);
}

/** An interrupted load never passes, even if the signal came after its last check. */
function withoutPass(report: LoadReport): LoadReport {
  if (report.result !== "pass") return report;
  return { ...report, result: "inconclusive", ending: "interrupted", reasons: [LOAD_INTERRUPTED] };
}

/** Imports prom-client lazily, because few loads need it. */
async function metricsAt(port: number | undefined): Promise<MetricsServer | undefined> {
  return port === undefined
    ? undefined
    : (await import("../../load/metrics/metrics-server.ts")).MetricsServer.start(port);
}

function whyNoGroups({ shape, watches, shard }: LoadPlan): string | null {
  if (shape.mode === "connections") return "a closed loop sends single requests";
  if (shard.count > 1) return "the load has shards";
  return watches ? null : "the load watches no tables";
}

export function startedForLoad(target: DescribedTarget): DescribedTarget {
  const { file, contract } = target;
  const { env, retentionMs = contract.retentionMs } = file.load ?? {};
  const start = file.start && { ...file.start, env: { ...file.start.env, ...env } };
  return { ...target, file: { ...file, ...(start && { start }) }, contract: { ...contract, retentionMs } };
}

function checkTarget(
  { target: { file, rows }, operations }: OperationMix,
  { shape, shard, thresholds, changeLimits }: LoadPlan,
): void {
  const names = operations.map(({ name }) => name);
  checkOperationsOf([...thresholds, ...changeLimits], names);
  for (const name of shape.mode === "connections" ? names : []) {
    const found = file.operations[name]?.setup ? "a `setup`" : file.deliveries?.[name]?.queue && "a queue";
    if (found === undefined) continue;
    throw new Failure(
      "usage",
      `${file.name}: found --connections and ${found} in ${name}. A closed loop sends only single HTTP requests: use --rate or --stages, or leave --connections out to search for the highest rate`,
    );
  }
  if (rows !== undefined && rows.count < shard.count) {
    const found = `${rows.count} in \`data\` for ${shard.count} shards`;
    throw new Failure("usage", `${file.name}: found too few rows, ${found}, expected at least one for each`);
  }
  if (shard.count > 1 && file.start !== undefined) {
    throw new Failure(
      "usage",
      `${file.name}: found \`start\`, so each shard would start a service of its own. Expected \`urls\`: start the service once, and name its address`,
    );
  }
}
