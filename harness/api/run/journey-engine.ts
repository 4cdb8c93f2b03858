/**
 * Runs the journeys of a target file, as `runAll` runs the scenarios of its operations. The history shows them as the
 * one scenario `journey`, whose only step holds the choices of the command.
 */

import type { JourneyContext, RouteWatch } from "../../journeys/journey-context.ts";
import { routeJudge } from "../../journeys/judge/route-judge.ts";
import { runJourneys } from "../../journeys/run-journeys.ts";
import type { CellCount, Progress } from "../../model/run/progress.ts";
import type { ProgressLog } from "../../model/run/saved-progress.ts";
import type { RelatedStep, Scenario, Step } from "../../model/run/scenario.ts";
import type { Workers } from "../../model/run/workers.ts";
import { Budget } from "../../operations/run/budget.ts";
import { withLinks } from "../../operations/run/faulty-queue.ts";
import { planContextOf, type RunSize } from "../../operations/run/plan-context.ts";
import { planOf } from "../../operations/run/run-plan.ts";
import {
  allOrNone,
  ENDED_EARLY,
  runOne,
  type ScenarioWatch,
  type Stages,
  skip,
} from "../../operations/run/running-order.ts";
import { playAs } from "../../operations/run/scenario-runner.ts";
import type { Again, Stage } from "../../operations/run/stage.ts";
import type { ScenarioContext } from "../../service/run-context.ts";
import { isVerbose } from "../terminal/verbose.ts";
import type { StartedService } from "./started-service.ts";

const RECORDING = "recording";

/** Watches both engines. */
export interface RunWatch extends ScenarioWatch {
  /** Returns functions that judge the routes of journeys while their trials run. */
  routesOf(scenario: string): Pick<RouteWatch, "fail" | "isUnknown" | "hasNewFailure">;
  /** The time that the merge base will need after the trials. */
  readonly baseMs?: number;
  /** Called when a phase of a journey begins, such as its recording. */
  beginPhase?(title: string): void;
}

interface Parts {
  readonly progressLog: ProgressLog | undefined;
  readonly started?: StartedService | undefined;
  readonly workers?: Workers | undefined;
  /** Starts an extra environment, runs `work` in it, and stops it. Does nothing if two would share a resource. */
  withAnother(signal: AbortSignal, work: (stage: Stage) => Promise<void>): Promise<void>;
}

export class JourneyEngine {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async run(
    [first]: Stages,
    [scenario]: readonly Scenario[],
    size: RunSize,
    progress: Progress,
    { watch, ...own }: { readonly watch?: RunWatch | undefined } & Pick<JourneyContext, "keep">,
  ): Promise<void> {
    if (scenario === undefined) return;
    const endsAt = size.scenariosUntil;
    const budget = new Budget(endsAt, watch);
    const runUntil = async (signal: AbortSignal): Promise<void> => {
      const stage = await withLinks({ ...first, signal }, progress).catch((error: unknown) => {
        skip(first, scenario, ENDED_EARLY);
        throw error;
      });
      const context = planContextOf(stage.target, stage.running, size, scenario);
      const plan = budget.signal.aborted ? budget.skip : planOf(scenario, context);
      const teller = Array.isArray(plan) && beginProgress(scenario, progress, watch);
      const bails = watch?.bail !== undefined;
      const watched = watch && teller && { trialWatch: { ...watch.routesOf(scenario.id), ...teller, bails, endsAt } };
      await runOne(budget.timingRestarts(stage), scenario, plan, budget, (...given) =>
        this.play(...given, { ...own, ...watched }),
      );
    };
    await allOrNone([first.signal, budget.signal], (signal) => [runUntil(signal)]);
  }

  /** Plays the journeys. `own` applies only to the first play, and not when the scenario is repeated. */
  play(
    stage: Stage,
    scenario: Scenario,
    [step]: readonly Step[],
    own?: Pick<JourneyContext, "keep" | "trialWatch">,
  ): Promise<Again> {
    const { progressLog, started, workers, withAnother } = this.#parts;
    const serviceOf = (context: ScenarioContext): JourneyContext => ({
      ...context,
      routeJudge,
      progressLog,
      loadSuiteLinker,
    });
    return playAs(stage, scenario, (runner) => {
      const given = runner.isRepeat ? undefined : own;
      // Only the first environment reports progress.
      const silent = given?.trialWatch && { trialWatch: { ...given.trialWatch, tell() {} } };
      const inAnotherEnvironment: JourneyContext["inAnotherEnvironment"] = (signal, work) =>
        withAnother(signal, (other) => runner.runIn(other, (context) => work({ ...serviceOf(context), ...silent })));
      return runner.runOwn((context) =>
        runJourneys(
          step as RelatedStep,
          { ...serviceOf(context), ...given, inAnotherEnvironment, workers: given && workers },
          started?.takeRecording(),
        ),
      );
    });
  }
}

async function loadSuiteLinker() {
  return (await import("../../journeys/recordings/suite/suite-linker.ts")).suiteLinker;
}

/** Counts the finished routes where `progress` can show them. Only `--verbose` names the phases of the trials. */
function beginProgress(
  { title }: Scenario,
  progress: Progress,
  watch?: RunWatch,
): Pick<RouteWatch, "tell" | "countWith"> {
  if (progress.cells === undefined) {
    progress.phase?.("scenarios");
    progress.scenario(1, 1, title);
    return {
      tell(text, phase) {
        if (phase !== undefined) watch?.beginPhase?.(phase);
        progress.scenario(1, 1, `${title}: ${text}`);
      },
    };
  }
  progress.phase?.(RECORDING);
  let count = (): CellCount => ({ done: 0, left: 0, routes: { done: 0, all: 0 } });
  return {
    tell(text, phase) {
      if (phase !== undefined) progress.phase?.(phase);
      if (phase !== undefined) watch?.beginPhase?.(phase);
      const { leftMs = 0, ...counts } = count();
      const cells = { ...counts, leftMs: leftMs && leftMs + (watch?.baseMs ?? 0) };
      const isShown = phase === undefined || phase === RECORDING || isVerbose();
      if (cells.routes.all > 0) progress.cells?.(cells, isShown ? text : "");
      else progress.step(isShown ? text : "finding the requests that write");
    },
    countWith(given) {
      count = given;
    },
  };
}
