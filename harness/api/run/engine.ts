/**
 * One run, from a target to its judged history: start the environments, calibrate, run every scenario, read
 * the ground truth when the system is quiet, judge the history, minimise its failures, and stop everything.
 */

import { join } from "node:path";
import { bugText, crashed } from "../../core/bug.ts";
import { counted } from "../../core/counted.ts";
import { Failure, messageOf } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { Journal } from "../../history/journal.ts";
import { emptyOf, makeLogs, RUN_FILES } from "../../history/report-directory.ts";
import { TestFailure } from "../../journeys/record/record-test.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { type Event, HISTORY_FORMAT, type StageName } from "../../model/run/event.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { Resumption } from "../../model/run/saved-progress.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { ShardStart } from "../../model/run/shard.ts";
import { redacted, secretsOf } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { calibrate } from "../../operations/run/calibration/calibrate.ts";
import { furtherRepeaters } from "../../operations/run/calibration/readiness.ts";
import { endClients } from "../../operations/run/claims/last-retries.ts";
import { type End, endingOf, watchLosses } from "../../operations/run/ending.ts";
import { type Environments, openEnvironments, proxiesOf } from "../../operations/run/environments.ts";
import { readGroundTruth } from "../../operations/run/last-reading.ts";
import { watchMachine } from "../../operations/run/machine-watch.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import { runFactsOf } from "../../operations/run/run-facts.ts";
import { sizeFor } from "../../operations/run/run-plan.ts";
import { manyListeners, runAll, type Stages } from "../../operations/run/running-order.ts";
import { type CheckUndisturbed, withSecondTry } from "../../operations/run/second-try/second-try.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { stoppedBesideReports, unlessOverdue } from "../../operations/run/wind-down.ts";
import { comesBackInMs } from "../../operations/run/work/settle.ts";
import type { Report } from "../../report/report.ts";
import { serversIn, urlOf } from "../../service/backend.ts";
import { watchWallClock } from "../../service/machine/wall-clock.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import { EmptiedAtStart } from "../../service/stores/changes/emptied-tables.ts";
import { TooManyRows } from "../../service/stores/row-budget.ts";
import { judgedFile } from "../judge/judged-file.ts";
import { minimise } from "../minimise/minimise.ts";
import { type FitOptions, fitRun } from "./fit-run.ts";
import { JourneyEngine, type RunWatch } from "./journey-engine.ts";
import { withoutQueries } from "./journey-queries.ts";
import { withOverheardTraces } from "./overheard-traces.ts";
import { withRecordedCode } from "./record-code.ts";
import { type RepeatOptions, Repeats } from "./repeats.ts";
import { inAnother, numberingAfter, stageMaker } from "./stages.ts";
import type { StartedService } from "./started-service.ts";
import { withTriedScripts } from "./try-scripts.ts";
import { type WorkerChoices, WorkerProcesses } from "./workers/worker-processes.ts";

export interface RunOptions extends FitOptions, Pick<RepeatOptions, "knowsFailures" | "needsNoVerdict"> {
  readonly version: string;
  /** The command line that repeats the run. */
  readonly command: string;
  readonly shard?: ShardStart | undefined;
  readonly explores?: true;
  readonly resumption?: Resumption | undefined;
  /** A service that `init` has started. If it is still running, the run reuses it and its recording. */
  readonly started?: StartedService | undefined;
  /** Lets worker processes share the routes of a journey. Default: one process. */
  readonly workers?: WorkerChoices;
  /** Notes to store in the history and show in the report. */
  readonly notes?: readonly string[];
  /** Replaces the default way of running the scenarios. They then only decide which servers to start. */
  readonly play?: (
    stages: Stages,
    scenarios: readonly Scenario[],
    size: RunSize,
    progress: Progress,
    journeys?: JourneyEngine,
  ) => Promise<void>;
  /** Judges the scenarios while they run, and may end the run early. */
  readonly watch?: RunWatch;
  /** Selects the scenarios of operations that this shard runs. Default: all. */
  readonly isOwn?: (scenario: Scenario) => boolean;
  readonly onEvent?: (event: Event) => void;
  /** Should the failures of this judgement be minimised? Default: no. */
  readonly minimises?: (judgement: Judgement) => boolean;
  /** The report whose new failures get scripts, which the run then tries. Default: none. */
  readonly scriptsFor?: (judgement: Judgement) => Report;
  /** The option that disables minimising, for messages. Default: `--no-minimise`. */
  readonly skippedBy?: string;
  /** Called with the verdict while everything still runs. The environments stop when it has resolved. */
  readonly whileUp?: (judgement: Judgement, copies: RunningEnvironments) => Promise<void>;
}

/** The running service of each environment, by the environment's name. */
export type RunningEnvironments = ReadonlyMap<StageName, RunningTarget>;

/**
 * Runs and judges the scenarios. Throws a `Failure` if the run could not start, or if a restart emptied the tables.
 * Other problems are reported in the judgement.
 */
export function run(described: Target, scenarios: readonly Scenario[], given: RunOptions): Promise<Judgement> {
  const { target, notes } = withoutQueries(described);
  const options = { ...given, notes: [...notes, ...(given.notes ?? [])] };
  // A plain run adds nothing, because `init` has announced a maximum number of requests.
  const used = options.isPlain ? {} : { ...proxiesOf(target, scenarios), showsChanges: true };
  return withSecondTry(target, { ...options, used }, (check) => runOnce(target, scenarios, options, check));
}

async function runOnce(
  target: Target,
  scenarios: readonly Scenario[],
  given: RunOptions,
  check: CheckUndisturbed,
): Promise<Judgement> {
  const path = join(given.directory, "history.ndjson");
  const taken = given.started?.takeEnvironments();
  const options = { ...given, started: taken && given.started };
  if (taken === undefined) {
    await emptyOf(options.directory, RUN_FILES);
    await makeLogs(join(options.directory, "logs"));
  }
  options.progress.phase?.("start");
  const secrets = secretsOf(target.file, serversIn(options.backends ?? {}).flatMap(urlOf));
  const environments = taken ?? (await openEnvironments(target, scenarios, secrets, options));
  const judged: Judgement[] = [];
  try {
    return await recordAndStop(path, { target, scenarios, environments, secrets, check, judged }, options);
  } catch (error) {
    // If the run has already failed, returns that verdict. An internal error during minimising or shutdown must not
    // hide it.
    const last = judged.at(-1);
    if (last?.result !== "fail" || error instanceof Failure || options.signal.aborted) throw error;
    warn(bugText(error));
    return last;
  }
}

async function recordAndStop(path: string, setting: Setting, options: RunOptions): Promise<Judgement> {
  const { environments } = setting;
  await using _ = stoppedBesideReports(environments, options.signal);
  const judgement = await record(path, setting, options);
  if (options.whileUp === undefined) options.progress.step("stopping the servers");
  const all = [environments.first, ...(await environments.others)];
  await options.whileUp?.(judgement, new Map(all.map(([name, environment]) => [name, environment.target])));
  return judgement;
}

interface Setting {
  readonly target: Target;
  readonly scenarios: readonly Scenario[];
  readonly environments: Environments;
  readonly secrets: readonly string[];
  readonly check: CheckUndisturbed;
  /** Collects each judgement as soon as it is made, so that it survives a later error. */
  readonly judged: Judgement[];
}

/** Runs the scenarios and judges their history. If some scenarios must be repeated, runs them and judges again. */
async function record(
  path: string,
  { target, scenarios, environments, secrets, check, judged }: Setting,
  given: RunOptions,
): Promise<Judgement> {
  const clockSetMs = watchWallClock();
  await using journal = new Journal(path, given.onEvent);
  const progressLog = given.resumption?.open(environments.first[1].target.images, environments.preparation.installedMs);
  const numbering = numberingAfter(progressLog?.earlier);
  const stageOf = stageMaker(target, journal, secrets, given, numbering);
  const later = environments.others.then((others) => others.map(stageOf));
  const leading = stageOf(environments.first);
  await using found = await calibrate([leading], { ...given, scenarios, later, upAt: given.started?.upAt }).catch(
    (error: unknown) => {
      // If another environment failed to start, that also aborted the calibration, so report that failure.
      environments.failed.throwIfAborted();
      throw error;
    },
  );
  const { stages, statements, repeatsReference } = found;
  const [first] = stages;
  await check(first);
  const repeatsBodies = !sizeFor(scenarios, given.size).takesTurns && scenarios.some((one) => one.repeatsBodies);
  const repeaters = repeatsBodies ? await furtherRepeaters(first, found) : [];
  // Reads the rules once, so that rows from the calibration requests do not count for a scenario.
  await Promise.all(stages.map(({ state, signal }) => state.rules?.look(signal)));
  const options = fitRun(given, found.fit);
  const notes = [...(given.notes ?? []), ...(progressLog?.notes ?? []), ...found.notes];
  const run = runFactsOf(first, { ...options, seed: options.size.seed, found: { ...found, notes } });
  journal.record({ type: "run", format: HISTORY_FORMAT, at: first.now(), run });
  const earlier = progressLog?.earlier;
  const workers =
    given.workers &&
    new WorkerProcesses(given.workers, options, { stage: first, run, environments, numbering, earlier });
  await using _ = workers && stoppedBesideReports(workers, options.signal);
  const withAnother = inAnother(environments, target, stageOf);
  const journeys =
    target.file.journeys && new JourneyEngine({ progressLog, started: given.started, withAnother, workers });
  if (!repeatsReference) {
    options.progress.step("the service refuses the same body under a second key, so no scenario sends that");
  }
  const size = {
    ...options.size,
    ...(statements && { holdsDuplicates: statements.holdsDuplicates }),
    repeatsReference,
    repeaters,
    withoutWrites: found.withoutWrites,
    isRedisDatabase: found.isRedisDatabase,
  };
  const repeats = new Repeats(stages, { ...options, size });
  const playing: Stages = [untilCrash(first), ...stages.slice(1).map(untilCrash)];
  const { progress, watch } = options;
  const play = (): Promise<void> => {
    if (options.play) return options.play(playing, scenarios, size, progress, journeys);
    if (journeys) return journeys.run(playing, scenarios, size, progress, { watch });
    return runAll(playing, scenarios, size, progress, options.isOwn, watch);
  };
  for (let work = play; ; ) {
    await recordToTheEnd(stages, work, clockSetMs, options);
    options.progress.phase?.("judging and reports");
    options.progress.step("judging");
    await journal.written();
    const judgement = await judgedFile(path, options.progress);
    judged.push(judgement);
    const next = repeats.after(judgement);
    if (next === null) {
      // A journey needs no minimising, because its failed trial already has a plan and a trace.
      const afterwards = { ...options, stages, until: size.scenariosUntil };
      if (target.file.journeys) return await withTriedScripts(withRecordedCode(judgement, first), afterwards);
      const isDue =
        judgement.result === "fail" && judgement.history.ending === "done" && options.minimises?.(judgement);
      // Records traces before minimising, because a history accepts no traces of the run after its first trial.
      const traced = await withOverheardTraces(judgement, stages);
      const minimised = isDue ? await minimise(traced, afterwards) : traced;
      return await withTriedScripts(withRecordedCode(minimised, first), afterwards);
    }
    work = next;
  }
}

/**
 * Makes an uncaught error abort only the scenarios. The effects are still read afterwards, because they prove the
 * failures.
 */
function untilCrash(stage: Stage): Stage {
  return { ...stage, signal: manyListeners(AbortSignal.any([stage.signal, crashed])) };
}

/** Runs `work`, and then records the service's actual effects (the ground truth) and how the run ended. */
async function recordToTheEnd(
  stages: Stages,
  work: () => Promise<void>,
  clockSetMs: () => number,
  options: RunOptions,
): Promise<void> {
  const [first] = stages;
  const lostSince = watchLosses(stages);
  const endMachineWatch = watchMachine(first);
  let played = await runToTheEnd(stages, work, options);
  const noteBug = (error: unknown): void => {
    if (error instanceof Failure || options.signal.aborted) throw error;
    played = endAfter(error, first);
  };
  await unlessOverdue(endBackground(stages, options), options.signal).catch(noteBug).finally(endMachineWatch);
  const backMs = Math.max(...stages.map(comesBackInMs));
  if (backMs > 1_000) options.progress.step("waiting for jobs to come back (work.comesBackMs)", backMs);
  else options.progress.step("waiting until the service stops writing");
  await unlessOverdue(Promise.all(stages.map((stage) => readGroundTruth(stage))), options.signal).catch(noteBug);
  const end = await endingOf(stages, crashed.aborted ? endAfter(crashed.reason, first) : played);
  const lostAt = lostSince();
  const failedRestarts = stages.flatMap(({ name, state }) => (state.hasFailedRestart ? name : []));
  const notes = first.running.sandboxNotes?.() ?? [];
  const unseen = (await first.running.unseenEffects?.()) ?? [];
  first.journal.record({
    type: "ended",
    at: first.now(),
    ...(options.signal.aborted ? { ...played, ending: "interrupted" } : end),
    clockSetMs: clockSetMs(),
    ...(lostAt === null ? {} : { lostAt }),
    ...(failedRestarts.length > 0 && { failedRestarts }),
    ...(notes.length > 0 && { notes }),
    ...(unseen.length > 0 && { unseen }),
  });
}

async function endBackground(stages: Stages, { signal, progress }: RunOptions): Promise<void> {
  const count = stages.reduce((sum, { background }) => sum + background.count, 0);
  const leftMs = Math.max(...stages.map(({ background }) => background.leftMs));
  if (count > 0) progress.step(`still in progress: ${counted(count, "key")}. The clients keep retrying`, leftMs);
  await Promise.all(stages.map((stage) => endClients(stage, signal.aborted || crashed.aborted)));
}

/** Turns most errors into an ending, so that the run still reads the effects and judges what was recorded. */
async function runToTheEnd(stages: Stages, work: () => Promise<void>, { signal }: RunOptions): Promise<End> {
  try {
    await unlessOverdue(unlessOverdue(work(), crashed), signal);
    return { ending: "done", message: null };
  } catch (error) {
    if (signal.aborted) return { ending: "interrupted", message: null };
    if (error instanceof EmptiedAtStart || error instanceof TestFailure || error instanceof TooManyRows) {
      await Promise.all(stages.map(({ background }) => background.end(true)));
      throw error;
    }
    return endAfter(error, stages[0]);
  }
}

function endAfter(error: unknown, { secrets, target }: Stage): End {
  const message = redacted(messageOf(error), secrets);
  if (error instanceof Failure && error.code === "target-lost") return { ending: "target-lost", message };
  // A journey's failures stay valid. A control run followed each of them, so a later error cannot have caused them.
  const keepsFailures = !(error instanceof Failure) || target.file.journeys !== undefined;
  return { ending: "failed", message, ...(keepsFailures && { keepsFailures }) };
}
