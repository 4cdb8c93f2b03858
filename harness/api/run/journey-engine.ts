/**
 * The steps of a run of journeys:
 *
 * 1. Start one environment, or take over that of `init`, and log the callers in.
 * 2. Open the progress of earlier runs, and begin the history.
 * 3. Record each journey and play its trials, within the budget. Judge the history. Repeat what is inconclusive.
 * 4. Record the code of the failures, and try their scripts. A failed trial has its plan, so it needs no minimising.
 * 5. Stop the workers and the environment.
 */

import { Journal } from "../../history/journal.ts";
import type { JourneyContext } from "../../journeys/journey-context.ts";
import { routeJudge } from "../../journeys/judge/route-judge.ts";
import { runJourneys } from "../../journeys/run-journeys.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { RouteChoice } from "../../model/run/route-choice.ts";
import type { Resumption } from "../../model/run/saved-progress.ts";
import { JOURNEY } from "../../model/run/test-choice.ts";
import type { Target } from "../../model/target/target.ts";
import { isQuick } from "../../operations/plan/quick-run.ts";
import { greet } from "../../operations/run/greet.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import { recordScenario } from "../../operations/run/scenario-tools.ts";
import type { Again, Stage } from "../../operations/run/stage.ts";
import { stoppedBesideReports } from "../../operations/run/wind-down.ts";
import type { ScenarioContext } from "../../service/run-context.ts";
import { withinBudget } from "./journey-budget.ts";
import { journeyNeeds } from "./journey-needs.ts";
import { withoutQueries } from "./journey-queries.ts";
import { withEnvironments } from "./open-run.ts";
import { withRecordedCode } from "./record-code.ts";
import { recordAndJudge, recordStart } from "./record-run.ts";
import type { RunOptions } from "./run-options.ts";
import { inAnother, numberingAfter, stageMaker } from "./stages.ts";
import type { StartedService } from "./started-service.ts";
import { withTriedScripts } from "./try-scripts.ts";
import { type WorkerChoices, WorkerProcesses } from "./workers/worker-processes.ts";

export interface JourneyOptions extends RunOptions {
  readonly resumption?: Resumption | undefined;
  /** A service that `init` has started. If it is still running, the run reuses it and its recording. */
  readonly started?: StartedService | undefined;
  /** Lets worker processes share the routes of a journey. Default: one process. */
  readonly workers?: WorkerChoices;
  /** For `again --keep`, which decides itself when the journeys play. */
  readonly directs?: (stage: Stage, plays: Plays) => Promise<void>;
}

export interface Plays {
  first(keep?: JourneyContext["keep"]): Promise<void>;
  /** Plays the same trials once more, and records them under another id. */
  again(id: string): Promise<unknown>;
}

/** What a play gets from its process. A repeat of the play gets no `workers`, `trialWatch`, or `keep`. */
interface Setting extends Pick<JourneyContext, "progressLog" | "workers" | "trialWatch" | "keep"> {
  readonly size: RunSize;
  readonly started?: StartedService | undefined;
  readonly withAnother: ReturnType<typeof inAnother>;
}

export function runJourneyEngine(described: Target, chosen: RouteChoice, options: JourneyOptions): Promise<Judgement> {
  const { target, notes: ofQueries } = withoutQueries(described);
  return withEnvironments(target, journeyNeeds(chosen), options, async (open) => {
    const { environments, started } = open;
    await using journal = new Journal(open.path, options.onEvent);
    const { images } = environments.first[1].target;
    const progressLog = options.resumption?.open(images, environments.preparation.installedMs);
    const earlier = progressLog?.earlier;
    const numbering = numberingAfter(earlier);
    const stageOf = stageMaker(target, journal, open.secrets, options, numbering);
    const stage = stageOf(environments.first);
    await greet(stage, started?.upAt ?? performance.now());

    const notes = [...ofQueries, ...(options.notes ?? []), ...(progressLog?.notes ?? [])];
    const run = await recordStart([stage], { ...options, found: { notes } });
    const workers =
      options.workers &&
      new WorkerProcesses(options.workers, options, { stage, run, environments, numbering, earlier });
    await using _ = workers && stoppedBesideReports(workers, options.signal);

    const { size } = options;
    const setting = { size, started, progressLog, workers, withAnother: inAnother(environments, target, stageOf) };
    const judgement = await recordAndJudge(open, [stage], options, ([playing]) => {
      const plays = playsOf(playing, chosen, setting, options);
      return options.directs?.(playing, plays) ?? plays.first();
    });

    const afterwards = { ...options, stages: [stage] as const, until: size.scenariosUntil };
    return await withTriedScripts(withRecordedCode(judgement, stage), afterwards);
  });
}

function playsOf(stage: Stage, chosen: RouteChoice, setting: Setting, options: RunOptions): Plays {
  // The first play may connect the service through Toxiproxy, and later ones must use those links too.
  let { running } = stage;
  return {
    first: (keep) =>
      withinBudget(stage, options, (linked, trialWatch) => {
        running = linked.running;
        return playJourneys(linked, chosen, { ...setting, trialWatch, keep });
      }),
    again: (id) => playJourneys({ ...stage, running }, chosen, { ...setting, workers: undefined }, id),
  };
}

/** Plays the journeys once, in the main process or in a worker. */
export function playJourneys(stage: Stage, chosen: RouteChoice, setting: Setting, id = JOURNEY.id): Promise<Again> {
  const { size, started, progressLog, withAnother, ...ofFirstPlay } = setting;
  const shared = { isQuick: isQuick(size), routeJudge, progressLog, loadSuiteLinker };
  return recordScenario(stage, { ...JOURNEY, id }, async (tools) => {
    const { trialWatch, workers, keep }: typeof ofFirstPlay = tools.isRepeat ? {} : ofFirstPlay;
    // Only the first environment reports progress.
    const silent = trialWatch && { ...trialWatch, tell() {} };
    const further = (context: ScenarioContext): JourneyContext => ({ ...context, ...shared, trialWatch: silent });
    const inAnotherEnvironment: JourneyContext["inAnotherEnvironment"] = (signal, work) =>
      withAnother(signal, (other) => tools.runIn(other, (context) => work(further(context))));
    tools.watchReplicas();
    await tools.untilReady();
    const service = { ...tools.context, ...shared, trialWatch, workers, keep, inAnotherEnvironment };
    await runJourneys(chosen, service, started?.takeRecording());
  });
}

async function loadSuiteLinker() {
  return (await import("../../journeys/recordings/suite/suite-linker.ts")).suiteLinker;
}
