/** What `idemproof run` and `run()` do: test each part of a target with its engine, judge, and save the reports. */

import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Resumption } from "../../model/run/saved-progress.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { ShardStart } from "../../model/run/shard.ts";
import { isOfScenarios, JOURNEY, type TestChoice } from "../../model/run/test-choice.ts";
import type { JourneyFile } from "../../model/target/journeys.ts";
import type { Target } from "../../model/target/target.ts";
import { withFit } from "../../operations/report/with-fit.ts";
import { type Division, divideScenarios } from "../../operations/run/division.ts";
import { type Outline, outlineOf } from "../../operations/run/outline.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import type { KnownFile } from "../../report/known-file.ts";
import { failingRoutesIn } from "../../report/known-trials.ts";
import { knownFiles, withKnown } from "../failures/known-reports.ts";
import { runCall, withRepeatCalls } from "../failures/repeat-calls.ts";
import { minimisesByDefault } from "../minimise/minimise.ts";
import { reportOf } from "../reports/run-report.ts";
import { type ResumeChoices, withKeptOptions } from "../resume/kept-options.ts";
import { resumptionOf } from "../resume/resumption.ts";
import { beginShard, withSharedSeed } from "../shards/begin-shard.ts";
import { asShard, finishIdle } from "../shards/idle-shard.ts";
import { filesOf, hashOf, listSetting, type ShardPlan } from "../shards/shard-plan.ts";
import { announceBound } from "../target/announce-bound.ts";
import { type ChosenTests, chosenTests } from "../target/chosen-tests.ts";
import { checkHosts } from "../target/hosts.ts";
import { partsWithTests, testsOfPart } from "../target/part-scenarios.ts";
import { partsWithRoutes, routeTexts, textsForJourneys } from "../target/route-selection.ts";
import type { TargetPart, TargetParts } from "../target/target-parts.ts";
import { engineOptionsOf } from "./engine-options.ts";
import { FailureWatch } from "./failure-watch.ts";
import { concluded, type FinishedRun, finish, type PartObserver } from "./finished-run.ts";
import { FIRST_TIMEOUT_MS } from "./fit-run.ts";
import { runJourneyEngine } from "./journey-engine.ts";
import { runOperationEngine } from "./operation-engine.ts";
import { withRoutesInCode } from "./routes-in-code.ts";
import type { RunningEnvironments, RunOptions } from "./run-options.ts";
import { type Observer, runParts } from "./run-parts.ts";
import { sizeOf } from "./run-size.ts";
import { flagOf, partsSince } from "./since.ts";
import type { StartedService } from "./started-service.ts";
import { finishUnchanged } from "./unchanged-run.ts";
import type { WholeRun } from "./whole-run.ts";

const CERTAIN_AT_THE_END = "--bail did not shorten this run, because no failure was certain before the final check";

export interface RunChoices extends ResumeChoices {
  /** Measured from the start of the process. Each command and each API call has its own process. */
  readonly budgetMs?: number | undefined;
  /** The service that `init --run` has already started. */
  readonly started?: StartedService | undefined;
}

export interface RunObserver extends Observer {
  /** Called after a failure, while the databases and replicas still run. They stop when it has resolved. */
  readonly inspect?: ((finished: FinishedRun, copies: RunningEnvironments) => Promise<void>) | undefined;
}

type Inspecting = PartObserver & Pick<RunObserver, "inspect">;

interface Work {
  readonly chosen: ChosenTests;
  readonly size: RunSize;
  /** With `--shard`: how each part's scenarios are divided among the shards. */
  readonly divisions: ReadonlyMap<TargetPart["target"], Division>;
}

interface BegunWork extends Work {
  readonly tests: TestChoice;
  readonly known: KnownFile[] | undefined;
  readonly shard: ShardStart | undefined;
  /** The path of the target file, as the user typed it. */
  readonly path: string | undefined;
}

export async function runTarget(whole: TargetParts, given: RunChoices, observer: RunObserver): Promise<WholeRun> {
  const choices = withSharedSeed(withKeptOptions(whole, given));
  checkAgainst(choices, observer);
  const all = await partsSince(partsWithRoutes(whole, routeTexts(choices.route)), choices);
  const work = { ...(await workOf(all, choices)), known: await knownFiles(choices.known, whole[0].target) };
  const parts = partsWithTests(all, work.chosen);
  await using _ = await ReportDirectory.claim(resolve(choices.reportDir));
  const shard = await beginRunShard(parts, work, choices);
  const { inspect } = observer;
  const path = (whole[0].source?.kind === "file" && whole[0].source.path) || undefined;
  const runOne = (part: TargetPart, ofPart: PartObserver): Promise<FinishedRun> => {
    const size = { ...work.size, scenariosUntil: endOfPart(choices, parts.length - parts.indexOf(part)) };
    const tests = testsOfPart(part.target, work.chosen);
    return runPart(part, { ...work, tests, size, shard, path }, choices, { ...ofPart, inspect });
  };
  const endsAfter = ({ result }: FinishedRun, { target }: TargetPart): string | null => {
    const flag = choices.bail ? "--bail" : inspect && target.file.start && "--keep";
    return flag && result === "fail" ? `${flag} ended the run at its first failure` : null;
  };
  return await runParts({ parts, directory: resolve(choices.reportDir), run: runOne, endsAfter }, observer);
}

function checkAgainst({ against, since, shard }: RunChoices, { inspect }: RunObserver): void {
  const conflicts = [
    since !== undefined && "--since: --against selects the same routes",
    shard && "--shard: one process must compare all findings with the base. Use --since for shards",
    inspect && "--keep: the service stops before its base starts. Use --since or --route to debug",
  ];
  const conflict = against !== undefined && conflicts.find(Boolean);
  if (conflict) throw new Failure("usage", `--against does not work with ${conflict}`);
}

async function beginRunShard(
  parts: TargetParts,
  { divisions, known }: Pick<BegunWork, "divisions" | "known">,
  choices: RunChoices,
) {
  const { quick, rounds, concurrency, timeoutMs, budgetMs, failOnLimits } = choices;
  const divided = parts.map((part) => ({ folder: part.folder ?? "", division: divisions.get(part.target) }));
  const journeys = parts.flatMap(({ target }): JourneyFile[] => Object.values(target.file.journeys ?? {}));
  const snapshots = journeys.flatMap(({ saved, routes, states }) =>
    saved ? { saved, routes, ...(states && { states }) } : [],
  );
  const settings = {
    "--quick": quick,
    "--only": listSetting(choices.only),
    "--except": listSetting(choices.except),
    "--route": listSetting(routeTexts(choices.route)),
    ...(parts[0].target.since && { "--since": parts[0].target.since.base }),
    "--rounds": rounds,
    "--concurrency": concurrency,
    "--timeout": timeoutMs,
    "--budget": budgetMs && `${budgetMs / 1000}s`,
    "--fail-on-limits": failOnLimits,
    "hash of --known": known && hashOf(known),
    ...(snapshots.length > 0 && { "hash of the snapshots": hashOf(snapshots) }),
    "hash of the division of work": hashOf(divided),
  };
  const plan: ShardPlan = { parts: divided, known, failOnLimits };
  const work = { command: "run", target: parts[0].target, settings, files: filesOf(parts), plan } as const;
  return beginShard(resolve(choices.reportDir), choices, work);
}

/** Returns the deadline of the next part. The remaining parts share the remaining time budget equally. */
function endOfPart({ budgetMs }: RunChoices, partsLeft: number): number | undefined {
  const now = performance.now();
  return budgetMs === undefined ? undefined : now + (budgetMs - now) / partsLeft;
}

/** Describes what a run would send for each part of the target, without sending anything. */
export async function outlinesOf(whole: TargetParts, choices: RunChoices): Promise<readonly Outline[]> {
  if ((choices.since ?? choices.against) !== undefined)
    warn("--dry-run shows the whole run, because only a recording shows which routes have changed");
  const parts = partsWithRoutes(whole, routeTexts(choices.route));
  const work = await workOf(parts, withSharedSeed(choices));
  return partsWithTests(parts, work.chosen).map((part) => outlineOfPart(part, work, choices));
}

function outlineOfPart(part: TargetPart, work: Work, choices: RunChoices): Outline {
  const { target } = part;
  const tests = testsOfPart(target, work.chosen);
  if (isOfScenarios(tests)) return outlineOf(target, tests, work.size, ownIn(part, work, choices));
  const journeys = Object.keys(target.file.journeys ?? {});
  return { target: target.file.name, requests: {}, faults: {}, scenarios: [JOURNEY.id], journeys, skipped: [] };
}

/** Says which scenarios this shard runs. Without `--shard`, it runs all. */
function ownIn(part: TargetPart, { divisions }: Work, { shard }: RunChoices): (scenario: Scenario) => boolean {
  const tasks = shard && divisions.get(part.target)?.[shard.index - 1];
  return ({ id }) => tasks?.some(({ scenario }) => scenario === id) ?? true;
}

/** Also validates the choices, before a report folder is created. */
async function workOf(parts: TargetParts, choices: RunChoices): Promise<Work> {
  for (const { target } of parts) checkHosts(target.file, choices.allowHost ?? []);
  const texts = routeTexts(choices.route);
  const { shard } = choices;
  const chosen = await chosenTests(choices, { routes: texts && textsForJourneys(parts, texts), shard });
  const size = sizeOf(choices, choices.only === undefined);
  const divisions =
    shard && parts.map(({ target }) => [target, divisionOf(target, chosen, size, shard.count)] as const);
  return { chosen, size, divisions: new Map(divisions) };
}

function divisionOf(target: Target, chosen: ChosenTests, size: RunSize, count: number): Division {
  const tests = testsOfPart(target, chosen);
  if (isOfScenarios(tests)) return divideScenarios(target, tests, size, count);
  // The routes are known only after recording. So each shard records the journeys itself and tests a share of the
  // routes.
  return Array.from({ length: count }, () => [{ scenario: JOURNEY.id }]);
}

async function runPart(
  part: TargetPart,
  work: BegunWork,
  choices: RunChoices,
  observer: Inspecting,
): Promise<FinishedRun> {
  const { tests, size, shard } = work;
  const directory = resolve(choices.reportDir, part.folder ?? "");
  await using _ = part.folder === undefined ? null : await ReportDirectory.claim(directory);
  if (shard && isOfScenarios(tests) && !tests.some(ownIn(part, work, choices)))
    return await finishIdle({ ...part, shard, seed: size.seed, directory }, observer);
  const { since } = part.target;
  if (since && !since.selectRoutes)
    return await finishUnchanged({ ...part, shard, seed: size.seed, directory }, since, observer);
  if (since && !part.target.file.journeys)
    warn(`${flagOf(choices)} selects among the routes of \`journeys\`, so all \`operations\` run`);
  if ((choices.workers ?? 1) > 1 && !part.target.file.journeys)
    warn("--workers shares the routes of `journeys`, so all `operations` run in one process. Use --shard for those");
  if (part.target.remote?.isDirect) announceBound(part.target, outlineOfPart(part, work, choices));
  const compared = { "the known failures": work.known && hashOf(work.known), "the merge base": since?.base };
  const resumption = resumptionOf(part, { ...choices, seed: size.seed }, { directory, path: work.path, compared });
  for (let bail = choices.bail ?? false; ; bail = false) {
    const finished = await runOnce({ ...part, directory, resumption }, work, { ...choices, bail }, observer);
    if (finished !== null) return finished;
    const why = choices.against ? "is old" : "was not confirmed by the final check";
    warn(`the failure that ended the run ${why}, so the run starts again without --bail`);
  }
}

/** Returns null if `bail` skipped scenarios, but the final judgement found no failure. */
async function runOnce(
  part: TargetPart & { readonly directory: string; readonly resumption: Resumption | undefined },
  work: BegunWork,
  choices: RunChoices,
  observer: Inspecting,
): Promise<FinishedRun | null> {
  const { tests, size, known, shard } = work;
  const { signal, progress, inspect } = observer;
  const { directory } = part;
  const { bail = false, failOnLimits = false } = choices;
  const since = choices.against === undefined ? undefined : part.target.since;
  // Do not minimise with `--against`. Only new failures need it, and the service stops before those are known.
  const minimises = !since && (choices.minimise ?? minimisesByDefault());
  let watch: FailureWatch;
  const conclude = async (judgement: Judgement): Promise<FinishedRun | null> => {
    const found = withKnown(withFit(reportOf(judgement, known), judgement), known);
    const called = part.source === null ? withRepeatCalls(found, (one) => runCall(choices, size.seed, one)) : found;
    const { report, result } = concluded(called, failOnLimits);
    if (watch.bail?.aborted && result !== "fail" && report.ending === "done" && !signal.aborted) return null;
    const notes = [...report.notes, ...(bail && result === "fail" && !watch.bail?.aborted ? [CERTAIN_AT_THE_END] : [])];
    return finish(asShard({ report: { ...report, notes }, result, judgement, directory }), observer);
  };
  let finished: FinishedRun | null | undefined;
  const options: RunOptions = {
    ...engineOptionsOf(part, choices, { size, directory, signal, progress }),
    fitsExcept: choices,
    timeoutMs: choices.timeoutMs ?? FIRST_TIMEOUT_MS,
  };
  const runOn = async (given: Target, resumption?: Resumption): Promise<Judgement> => {
    const watched = { bail, failOnLimits, known, triesScripts: minimises, hasBase: !!since };
    watch = new FailureWatch(watched, progress);
    const target = await withRoutesInCode(
      { ...given, ...(since && { isCompared: true }), ...(known && { knownRoutes: known.flatMap(failingRoutesIn) }) },
      !choices.route?.length,
    );
    const shared: RunOptions = {
      ...options,
      knowsFailures: known !== undefined,
      ...(minimises && { scriptsFor: (judged) => withKnown(reportOf(judged, known), known) }),
      shard,
      onEvent: watch.onEvent,
      watch,
      // `inspect` applies only to a target that the run started. Any other keeps running anyway.
      ...(inspect &&
        part.target.file.start !== undefined && {
          whileUp: async (judged, copies) => {
            finished = await conclude(judged);
            if (finished?.result === "fail" && !signal.aborted) await inspect(finished, copies);
          },
        }),
    };
    if (!isOfScenarios(tests)) {
      const workers = { count: choices.workers, watch: watched, onEvent: watch.onEvent };
      return runJourneyEngine(target, tests, { ...shared, started: choices.started, resumption, workers });
    }
    return runOperationEngine(target, tests, {
      ...shared,
      notes:
        choices.route?.length && !part.target.isRelated
          ? [`--route left out all operations but ${Object.keys(part.target.file.operations).join(", ")}`]
          : [],
      minimises: (judged) =>
        minimises && (known === undefined || withKnown(reportOf(judged), known).known?.result !== "pass"),
      // Filters a shard's scenarios only here. The shard starts and calibrates as an unsharded run does, so its scenarios
      // get the same plans.
      isOwn: ownIn(part, work, choices),
    });
  };
  const judgement = await runOn(part.target, part.resumption);
  if (since === undefined) return finished === undefined ? await conclude(judgement) : finished;
  const { againstBase } = await import("../against/merge-base.ts");
  const { withRepairs } = await import("../against/base-repairs.ts");
  const comparing = { part, since, tests, known, options, runAgain: runOn };
  return await conclude(await withRepairs(await againstBase(judgement, comparing), comparing));
}
