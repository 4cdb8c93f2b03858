/** What `idemproof explore` and `explore()` do: run every interleaving of two requests, and repeat the first that fails. */

import { join, resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { divideInterleavings } from "../../operations/run/division.ts";
import { runAll } from "../../operations/run/running-order.ts";
import { endpointsWithSign } from "../../operations/run/work/work-lesson.ts";
import type { Report } from "../../report/report.ts";
import { unusedKnownNotes } from "../failures/known-reports.ts";
import { withRepeatCalls } from "../failures/repeat-calls.ts";
import { countOf } from "../failures/replay.ts";
import { reportOf } from "../reports/run-report.ts";
import type { EnvironmentChoices } from "../run/backends.ts";
import { run } from "../run/engine.ts";
import { engineOptionsOf } from "../run/engine-options.ts";
import { type FinishedRun, finish, type PartObserver } from "../run/finished-run.ts";
import type { RunOptions } from "../run/run-options.ts";
import { type Observer, runParts } from "../run/run-parts.ts";
import { sizeOf } from "../run/run-size.ts";
import type { WholeRun } from "../run/whole-run.ts";
import { loadScenarios } from "../scenarios.ts";
import { beginShard, type ShardChoices, withSharedSeed } from "../shards/begin-shard.ts";
import { withTasks } from "../shards/explored-tasks.ts";
import { asShard, finishIdle } from "../shards/idle-shard.ts";
import { filesOf, hashOf } from "../shards/shard-plan.ts";
import { withoutGroups, withoutJourneys } from "../target/part-scenarios.ts";
import type { TargetPart, TargetParts } from "../target/target-parts.ts";
import { ViolationWatch } from "./early-stop.ts";
import { ExploreBudget } from "./explore-budget.ts";
import { searchGroups } from "./group-search.ts";
import { forInterleavings, runInterleavingAgain } from "./interleaving-again.ts";

const BUDGET_MS = 20_000;
/**
 * The request timeout. A paused request waits for the other one to finish, which takes seconds in a large application.
 */
const TIMEOUT_MS = 20_000;
const REPEATS = 10;
/** The seed does not affect the interleavings, so shards need no seed from the user. */
const SEED_OF_SHARDS = 0;
const DELIVERIES_LEFT_OUT =
  "the deliveries were not explored: add #deliveries to the path of the target file, or use run";

export interface ExploreChoices extends EnvironmentChoices, Omit<ShardChoices, "seed"> {
  /** Measured from the start of the process. Each command and each API call has its own process. */
  readonly budgetMs?: number | undefined;
  readonly reportDir: string;
}

/**
 * Explores the first part of the target file, and its groups of related requests. They share `budgetMs` if it is set.
 */
export async function exploreTarget(
  whole: TargetParts,
  choices: ExploreChoices,
  observer: Observer,
): Promise<WholeRun> {
  const all = withoutJourneys(whole);
  const [first, ...others] = choices.shard === undefined ? all : withoutGroups(all, "explore --shard");
  const parts = [first, ...others.filter(({ target }) => target.isRelated)];
  const notes = [
    ...(others.some(({ target }) => !target.isRelated) ? [DELIVERIES_LEFT_OUT] : []),
    ...unusedKnownNotes(first.target, "explore"),
  ];
  checkStart(first.target);
  await using _ = await ReportDirectory.claim(resolve(choices.reportDir));
  const ofFirst = { ...choices, budgetMs: choices.budgetMs && choices.budgetMs / parts.length };
  const explore = (part: TargetPart, ofPart: PartObserver): Promise<FinishedRun> =>
    part.target.isRelated ? exploreGroups(part, choices, ofPart) : exploreFirst(part, ofFirst, ofPart, notes);
  return await runParts({ parts, directory: resolve(choices.reportDir), run: explore }, observer);
}

async function exploreGroups(part: TargetPart, choices: ExploreChoices, observer: PartObserver): Promise<FinishedRun> {
  const directory = resolve(choices.reportDir, part.folder ?? "");
  await using _ = part.folder === undefined ? null : await ReportDirectory.claim(directory);
  const size = sizeOf({ ...choices, quick: true }, false);
  const options = engineOptionsOf(part, { ...choices, timeoutMs: TIMEOUT_MS }, { ...observer, size, directory });
  const ms = choices.budgetMs === undefined ? BUDGET_MS : choices.budgetMs - performance.now();
  const search = { do: "explore", ms, seed: size.seed } as const;
  const judgement = await searchGroups(forInterleavings(part.target), search, { ...options, explores: true });
  const found = reportOf(judgement);
  const report = part.source === null ? withRepeatCalls(found, () => "await explore(target)") : found;
  return await finish({ report, judgement, directory, result: report.verdict }, observer);
}

async function exploreFirst(
  part: TargetPart,
  choices: ExploreChoices,
  observer: PartObserver,
  notes: readonly string[],
): Promise<FinishedRun> {
  const { target } = part;
  const { signal, progress } = observer;
  const ms = choices.budgetMs ?? BUDGET_MS;
  const budget = new ExploreBudget(ms, choices.budgetMs !== undefined);
  const watch = new ViolationWatch(() => budget.firstLookAt);
  const all = (await loadScenarios()).filter(({ usesStoreProxy }) => usesStoreProxy);
  const seeded = withSharedSeed({ ...choices, ...(choices.shard && { seed: SEED_OF_SHARDS }) });
  const directory = resolve(choices.reportDir);
  const size = {
    ...sizeOf({ ...seeded, quick: true }, false),
    interleavings: { switchesMax: null, ms, isWhole: true },
  };
  const options = engineOptionsOf(part, { ...choices, timeoutMs: TIMEOUT_MS }, { size, directory, signal, progress });
  const division = choices.shard && divideInterleavings(target, all, size, choices.shard.count);
  const settings = {
    "--budget": choices.budgetMs && `${ms / 1000}s`,
    "hash of the division of work": hashOf([division]),
  };
  const plan = { parts: [{ folder: "", division }] };
  const shard = await beginShard(directory, choices, {
    command: "explore",
    target,
    settings,
    files: filesOf([part]),
    plan,
  });
  const own = shard ? withTasks(all, division?.[shard.index - 1] ?? []) : all;
  if (shard && own.length === 0) return await finishIdle({ target, shard, seed: size.seed, directory }, observer);
  const scenarios = own.map((one) => budget.limit(one, watch));
  const judgement = await run(forInterleavings(target), scenarios, {
    ...options,
    shard,
    explores: true,
    onEvent: watch.onEvent,
    // Runs the interleavings first. Scenarios with faults in background jobs get the remaining time.
    play: async (stages, chosen, fitted) => {
      await runAll(
        stages,
        chosen.filter(({ usesWork }) => !usesWork),
        fitted,
        progress,
      );
      const ofJobs = chosen.filter(({ usesWork }) => usesWork);
      const hasSign = ofJobs.length > 0 && (await endpointsWithSign(stages[0])).length > 0;
      const jobs = ofJobs.map((one) => budget.ifTimeIsLeft(one, hasSign));
      await runAll(stages, jobs, { ...fitted, scenariosUntil: budget.searchEndsAt() }, progress);
    },
  });
  const found = reportOf(judgement);
  const noted = {
    ...found,
    notes: [...found.notes, ...budget.notes, ...notes],
  };
  const hasTime = !signal.aborted && budget.hasTimeForRepeats;
  const repeated = hasTime ? await withRepeats(noted, target, scenarios, options) : noted;
  const report = part.source === null ? withRepeatCalls(repeated, () => "await explore(target)") : repeated;
  return await finish(asShard({ report, judgement, directory, result: report.verdict }), observer);
}

function checkStart({ file }: DescribedTarget): void {
  if (file.start !== undefined && file.start.replicas >= 2) return;
  const why =
    file.start === undefined
      ? "is already running, so Idemproof cannot put its store proxy in front of the database. Add `start` to the target file"
      : "has one replica, and each of the two requests needs its own. Set `start.replicas: 2`, or use `run`, whose bursts find races within one process";
  throw new Failure("unavailable", `no interleaving was run: ${file.name} ${why}`);
}

/** Repeats the interleaving that shows the first cause. */
async function withRepeats(
  report: Report,
  target: DescribedTarget,
  scenarios: readonly Scenario[],
  options: RunOptions,
): Promise<Report> {
  const [cause] = report.causes ?? [];
  const violation = report.invariants.flatMap(({ violations }) => violations).find(({ id }) => id === cause?.violation);
  const scenario = scenarios.find(({ id }) => id === violation?.scenario);
  if (violation?.order === undefined || scenario === undefined) return report;
  const { order } = violation;
  const directory = join(options.directory, "again");
  const { repeats } = await runInterleavingAgain(target, [scenario], { ...violation, order }, REPEATS, {
    ...options,
    directory,
  });
  if (repeats.length === 0) return report;
  const again = { times: repeats.length, failed: countOf(repeats, "failed") };
  return {
    ...report,
    invariants: report.invariants.map((invariant) => ({
      ...invariant,
      violations: invariant.violations.map((one) => (one === violation ? { ...one, order: { ...order, again } } : one)),
    })),
  };
}
