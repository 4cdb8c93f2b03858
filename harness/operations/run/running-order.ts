/**
 * The order of the scenarios in a run. The fault-free environment runs one scenario after another, and the background
 * scenarios at the same time. Meanwhile the faulty environments run the scenarios whose faults would affect others, one
 * at a time in each.
 */

import { setMaxListeners } from "node:events";
import { STORE_LOSSES } from "../../model/run/fault-nature.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { Plan, Scenario } from "../../model/run/scenario.ts";
import { Budget, type BudgetWatch, harmRankOf } from "./budget.ts";
import { expectedMs } from "./expected-time.ts";
import {
  byYield,
  FaultyQueue,
  rankOf,
  rankOfWork,
  roleAmongMany,
  roleWithJobs,
  type Turn,
  urgencyOf,
} from "./faulty-queue.ts";
import { planContextOf, type RunSize } from "./plan-context.ts";
import { untilRefundsAreDue } from "./record-calls.ts";
import { spendingRankOf, withinAllowance } from "./remote/within-cap.ts";
import { exercisesOf, hasNetworkFault, planOf, sizeFor } from "./run-plan.ts";
import { play } from "./scenario-runner.ts";
import { ENDED_EARLY, playOrSkip, skip } from "./skips.ts";
import type { Stage, TrialWatch } from "./stage.ts";
import { overhear } from "./trace/overheard.ts";
import { WorkLesson } from "./work/work-lesson.ts";

/**
 * The environments of a run. The one named `calm` is fault-free, and is absent if every scenario is `faulty`. The
 * others run the faulty scenarios.
 */
export type Stages = readonly [Stage, ...Stage[]];

/** An observer that is notified as scenarios end, and can stop the run early. */
export interface ScenarioWatch extends BudgetWatch {
  /** Called when a scenario has ended. The next scenario in its lane waits for this call. */
  after(stage: Stage): Promise<void>;
  /** Returns functions that judge groups of related requests while their scenario is still running. */
  groupsOf?(stage: Stage, scenario: string): Pick<TrialWatch, "harmIn" | "fail">;
}

interface Setting {
  readonly watch: ScenarioWatch | undefined;
  readonly size: RunSize;
  readonly budget: Budget;
  readonly progress: Progress;
}

/**
 * With `--bail`, scenarios with at least this `yield` run before the background scenarios, which would slow them down
 * severalfold.
 */
const OPENING_YIELD = 10;

/** With this many faulty environments, the longest chain of scenarios decides how long the run takes. */
const WIDE_ENVIRONMENTS_MIN = 4;

const FAILED_EARLY = {
  reason: "--quick left out the remaining trials of a slow group, because it had failed",
  kind: "quick",
  isCutShort: true,
} as const;

/**
 * Runs all scenarios. The first error stops them and is thrown. Scenarios that did not start are recorded as skipped.
 */
export async function runAll(
  stages: Stages,
  scenarios: readonly Scenario[],
  given: RunSize,
  progress: Progress,
  isOwn: (scenario: Scenario) => boolean = () => true,
  watch?: ScenarioWatch,
): Promise<void> {
  // Compute the size from all scenarios of the run, although a shard runs only some of them.
  const size = sizeFor(scenarios, given);
  for (const { background, timeoutMs } of stages) background.fit(size.takesTurns ?? false, timeoutMs);
  const waiting = new Set(scenarios.filter(isOwn));
  const budget = new Budget(size.scenariosUntil, watch);
  try {
    await runWaiting(stages, waiting, { size, budget, progress, watch });
  } finally {
    for (const scenario of waiting) skip(stages[0], scenario, ENDED_EARLY);
  }
}

/** Runs the scenarios in `waiting`, and removes each from the set when it starts. */
async function runWaiting(
  stages: Stages,
  waiting: Set<Scenario>,
  { size, budget, progress, watch }: Setting,
): Promise<void> {
  const hasBudget = size.scenariosUntil !== undefined;
  const hasCap = stages[0].target.remote?.objectsMax !== undefined;
  const turnOf = hasCap ? spendingRankOf : hasBudget ? harmRankOf : () => 0;
  const byHarm = (all: readonly Scenario[]) => all.toSorted((one, other) => turnOf(one) - turnOf(other));
  const scenarios = [...waiting].sort(byYield);
  const calm = stages.find(({ name }) => name === "calm") ?? stages[0];
  const faulty = stages.filter(({ name }) => name !== "calm");
  const work = scenarios.some(({ usesWork }) => usesWork) ? await WorkLesson.begin(stages) : null;
  const planFor = ({ stage, scenario }: Turn): Plan =>
    planOf(scenario, planContextOf(stage.target, stage.running, size, scenario));
  const runEach = async (turns: Iterable<Turn> | AsyncIterable<Turn>): Promise<void> => {
    for await (const { stage: on, scenario } of turns) {
      waiting.delete(scenario);
      if (scenario.usesWork)
        await work?.learnIn(on).catch((error: unknown) => budget.signal.aborted || Promise.reject(error));
      else if (on.running.workers) on.running.workers.mayHaveBacklog = true;
      const planned = withinAllowance(on.target, scenario, planFor({ stage: on, scenario }), scenarios.length === 1);
      // Do not trust the plan's skip reason if job detection did not finish. It would wrongly say that the service has
      // no jobs.
      const isSkipped = "skip" in planned && !(scenario.usesWork && on.running.workers?.patterns === null);
      const plan = budget.signal.aborted && !isSkipped ? budget.skip : planned;
      const number = scenarios.length - waiting.size;
      const show = (text: string) => progress.scenario(number, scenarios.length, text);
      if (Array.isArray(plan)) {
        progress.phase?.("scenarios");
        show(scenario.title);
      }
      let hasEndedEarly = false;
      const ofGroups = watch?.groupsOf?.(on, scenario.id);
      const trialWatch: TrialWatch | undefined = ofGroups && {
        ...ofGroups,
        bails: watch?.bail !== undefined,
        tell: (text) => show(`${scenario.title}: ${text}`),
        endEarly: () => {
          hasEndedEarly = true;
        },
      };
      const stage = { ...budget.timingRestarts(on), ...(trialWatch && { trialWatch }) };
      await runOne(stage, { ...scenario, exercises: exercisesOf(scenario, size) }, plan, budget);
      if (hasEndedEarly) skip(on, scenario, FAILED_EARLY);
      if (scenarios.length > 1) await watch?.after(on);
    }
  };
  const isCore = (scenario: Scenario): boolean =>
    !scenario.isLong || (scenario.isCore?.(planContextOf(calm.target, calm.running, size, scenario)) ?? false);
  const mayEndEarly = hasBudget || watch?.bail !== undefined;
  const rank = (one: Scenario): number =>
    one.usesWork
      ? rankOfWork(one, work?.isExpected ?? false, mayEndEarly)
      : hasBudget
        ? urgencyOf(one, isCore(one))
        : rankOf(one);
  const isWide = faulty.length >= WIDE_ENVIRONMENTS_MIN && !mayEndEarly && !work?.isExpected;
  const ordered = isWide ? longestFirst(scenarios, calm, size) : scenarios;
  const queue = new FaultyQueue(ordered, rank, (turn) => hasNetworkFault(planFor(turn)));
  const faultFree = scenarios.filter((scenario) => !scenario.faulty);
  const opening = watch?.bail && !hasCap ? faultFree.filter((scenario) => (scenario.yield ?? 0) >= OPENING_YIELD) : [];
  const background = faultFree.filter((scenario) => scenario.isBackground && !opening.includes(scenario));
  const others = faultFree.filter((scenario) => !scenario.isBackground && !opening.includes(scenario));
  // With a limit on requests in flight, use one lane, because parallel scenarios would together exceed it.
  const isLimited = size.inFlightMax !== undefined;
  const faultFreeLanes = isLimited
    ? [byHarm([...others, ...background])]
    : [...background.map((one) => [one]), byHarm(others)];
  const undisturbed = (signal: AbortSignal): readonly Promise<void>[] => {
    const runLane = (lane: readonly Scenario[]) =>
      runEach(lane.map((scenario) => ({ stage: { ...calm, signal }, scenario })));
    const opened = runLane(opening);
    return faultFreeLanes.map((lane) => opened.then(() => runLane(lane)));
  };
  const disturbed = (signal: AbortSignal): readonly Promise<void>[] =>
    faulty.map((stage, index) => {
      const role = work?.isExpected ? roleWithJobs(faulty.length - 1 - index, () => work.isLearned) : undefined;
      return runEach(queue.turnsOf({ ...stage, signal }, progress, isWide ? roleAmongMany(stage) : role));
    });
  const stop = [calm.signal, budget.signal];
  if (!faulty.includes(calm) && !(isLimited && calm.target.file.start === undefined)) {
    await allOrNone(stop, (signal) => [...undisturbed(signal), ...disturbed(signal)]);
    return;
  }
  // All scenarios share one service here, so run the fault-free ones before any fault is injected.
  await allOrNone(stop, undisturbed);
  await allOrNone(stop, disturbed);
}

function longestFirst(scenarios: readonly Scenario[], { target, running }: Stage, size: RunSize): readonly Scenario[] {
  const weighed = scenarios.map((scenario) => {
    const context = planContextOf(target, running, size, scenario);
    const plan = scenario.faulty && planOf(scenario, context);
    return { scenario, ms: Array.isArray(plan) ? expectedMs(plan, context) : 0 };
  });
  return weighed.sort((one, other) => other.ms - one.ms).map(({ scenario }) => scenario);
}

/** Plays the plan. Records the scenario as skipped if it has none, or if the budget cuts it short. */
async function runOne(stage: Stage, scenario: Scenario, plan: Plan, budget: Budget): Promise<void> {
  if ("skip" in plan) return skip(stage, scenario, { reason: plan.skip, kind: plan.kind ?? "other" });
  if ("lacking" in plan) return skip(stage, scenario, { reason: plan.lacking, kind: "other", isLacking: true });
  stage.state.plans.set(scenario.id, { steps: plan, running: stage.running });
  await playOrSkip(stage, scenario, budget, async () => {
    if (STORE_LOSSES.includes(scenario.id)) await untilRefundsAreDue(stage);
    using _ = overhear(stage, scenario.id, plan);
    return await play(stage, scenario, plan);
  });
}

/**
 * Runs several sequences of scenarios ("lanes") concurrently. If one fails, stops the others and throws the first
 * error.
 */
export async function allOrNone(
  outer: readonly AbortSignal[],
  lanes: (signal: AbortSignal) => readonly Promise<void>[],
): Promise<void> {
  const stop = new AbortController();
  const failures: unknown[] = [];
  await Promise.all(
    lanes(manyListeners(AbortSignal.any([...outer, stop.signal]))).map((lane) =>
      lane.catch((error: unknown) => {
        failures.push(error);
        stop.abort();
      }),
    ),
  );
  if (failures.length > 0) throw failures[0];
}

/** Removes the signal's listener limit. Every waiting client listens to it, which Node would report as a leak. */
export function manyListeners(signal: AbortSignal): AbortSignal {
  setMaxListeners(0, signal);
  return signal;
}
