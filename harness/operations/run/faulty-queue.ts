/** Assigns the scenarios that inject faults to the environments that run them, and decides their order. */

import { setTimeout as sleep } from "node:timers/promises";
import type { StageName } from "../../model/run/event.ts";
import type { Progress } from "../../model/run/progress.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import { harmRankOf } from "./budget.ts";
import type { Stage } from "./stage.ts";

/** Only this environment routes connections through Toxiproxy, which slows down every statement. */
export const LINKED_STAGE: StageName = "faulty-1";

const LOOK_EVERY_MS = 50;
/** How long the other environments get to finish their scenarios before a Toxiproxy build may compete for the CPU. */
const LAST_SCENARIOS_MS = 10_000;

export interface Turn {
  readonly stage: Stage;
  readonly scenario: Scenario;
}

type Choice = (scenario: Scenario) => boolean;

/** Which scenarios an environment takes from the queue. Default: all of them, by rank. */
interface Role {
  /** These scenarios run first, whatever their rank. */
  readonly prefers?: Choice;
  /** These scenarios are left to other environments. */
  readonly leaves?: Choice;
}

export class FaultyQueue {
  readonly #waiting: Scenario[];
  readonly #needsToxiproxy: (turn: Turn) => boolean;

  constructor(
    scenarios: readonly Scenario[],
    rank: (scenario: Scenario) => number,
    needsToxiproxy: (turn: Turn) => boolean,
  ) {
    this.#needsToxiproxy = needsToxiproxy;
    this.#waiting = scenarios.filter(({ faulty }) => faulty).sort((one, other) => rank(one) - rank(other));
  }

  /** Yields the scenarios that one environment should run, one at a time. */
  async *turnsOf(given: Stage, progress: Progress, role: Role = {}): AsyncIterable<Turn> {
    const stage = yield* this.#untilLinked(given, progress, role);
    yield* this.#take(stage, ({ usesLinks }) => !usesLinks || stage.name === LINKED_STAGE, role);
  }

  /**
   * Yields scenarios without network faults while Toxiproxy is being fetched. Then returns the environment, connected
   * through Toxiproxy if that is needed and ready in time.
   */
  async *#untilLinked(stage: Stage, progress: Progress, role: Role): AsyncGenerator<Turn, Stage> {
    const { lateLinks } = stage.running;
    if (lateLinks === undefined) return stage;
    let isFetching = true;
    const stop = (): void => {
      isFetching = false;
    };
    // Ignore a failed fetch here, because `open` throws the error.
    lateLinks.fetching.ended.then(stop, stop);
    yield* this.#take(stage, ({ usesLinks }) => isFetching && !usesLinks, role);
    const isNeeded = this.#waiting.some((scenario) => this.#needsToxiproxy({ stage, scenario }));
    return isNeeded ? await withLinks(stage, progress) : stage;
  }

  *#take(stage: Stage, canRun: Choice, { prefers, leaves }: Role): Iterable<Turn> {
    for (;;) {
      const possible = this.#waiting.filter((one) => canRun(one) && !leaves?.(one));
      const scenario = possible.find((one) => prefers?.(one)) ?? possible[0];
      if (scenario === undefined) return;
      this.#waiting.splice(this.#waiting.indexOf(scenario), 1);
      yield { stage, scenario };
    }
  }
}

/** Waits until Toxiproxy is fetched, and returns the environment connected through it. */
export async function withLinks(stage: Stage, progress: Progress): Promise<Stage> {
  const { lateLinks } = stage.running;
  if (lateLinks === undefined) return stage;
  // Ignore a failed fetch here, because `open` throws the error.
  const ended = Promise.allSettled([lateLinks.fetching.ended]);
  const hurryAt = performance.now() + LAST_SCENARIOS_MS;
  while (!stage.signal.aborted && !(await Promise.race([ended, sleep(LOOK_EVERY_MS, false)]))) {
    progress.waiting?.(`network faults wait for Toxiproxy: ${lateLinks.fetching.state()}`);
    if (performance.now() > hurryAt) lateLinks.fetching.hurry();
  }
  return stage.signal.aborted ? stage : { ...stage, running: await lateLinks.open() };
}

/**
 * Ranks a scenario; lower ranks run first. Interleavings run early, because they need intact connections. Long
 * scenarios run last, so that their faults do not affect the others. Long scenarios with network faults precede the
 * other long ones, because only one environment can run them.
 */
export function rankOf({ usesStoreProxy, isLong, usesLinks, exercises, runsFirst }: Scenario): number {
  if (runsFirst) return -1;
  if (usesStoreProxy) return 0;
  if (!isLong || exercises.includes("unrelated-keys-are-unaffected")) return 1;
  return usesLinks ? 2 : 3;
}

/**
 * Faults in jobs run first: no earlier job delays them, and their leases expire during the other scenarios. Long
 * scenarios lead, unless the run may end early. If no job is expected, they run last, so that a slow worker has time to
 * appear.
 */
export function rankOfWork({ isLong }: Scenario, isExpected: boolean, mayEndEarly: boolean): number {
  if (!isExpected) return Number.MAX_SAFE_INTEGER;
  if (!isLong) return -1;
  return mayEndEarly ? 0.5 : -2;
}

/**
 * Only one environment can inject network faults. If there are many, that one leaves scenarios with a rank below 2 (see
 * `rankOf`) to the others, unless they need a network fault.
 */
export function roleAmongMany({ name }: Stage): Role {
  return name === LINKED_STAGE ? { leaves: (one) => !one.usesLinks && rankOf(one) < 2 } : {};
}

/**
 * Assigns roles to the faulty environments of a run with jobs. `fromLast` is 0 for the last environment.
 * - The last one learns the jobs, which takes seconds, and then runs faults in jobs.
 * - The one before it first runs interleavings, which leave no job to be retried later, and then faults in jobs.
 * - All others run the remaining scenarios, whose jobs would delay a fault in a job.
 */
export function roleWithJobs(fromLast: number, isLearned: () => boolean): Role {
  if (fromLast === 0) return {};
  if (fromLast === 1)
    return { prefers: ({ usesWork, usesStoreProxy = false }) => !usesWork && usesStoreProxy && !isLearned() };
  return { leaves: ({ usesWork = false, usesLinks }) => usesWork && !usesLinks };
}

/**
 * Ranks a scenario in a run with `--budget`; lower ranks run first. Interleavings lead. The others follow by the harm
 * that they can find, with core scenarios first for each harm.
 */
export function urgencyOf(scenario: Scenario, isCore: boolean): number {
  if (scenario.usesStoreProxy || scenario.runsFirst) return 0;
  return 1 + 2 * harmRankOf(scenario) + (isCore ? 0 : 1);
}

/** Sorts scenarios of equal rank so that those that find the most defects come first. Ties keep their order by name. */
export function byYield(one: Scenario, other: Scenario): number {
  return (other.yield ?? 0) - (one.yield ?? 0);
}
