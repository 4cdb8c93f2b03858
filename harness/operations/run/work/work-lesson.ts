/**
 * Decides whether a run searches for background work, and shares the result between environments. The search takes
 * seconds, so it runs only if earlier requests show a sign of such work.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { isRepeatedByRetries, type Sample } from "../../../model/run/writes.ts";
import { speaksOfWork } from "../../../model/target/target-work.ts";

import type { Stage } from "../stage.ts";
import { learnWork } from "./learn-work.ts";

type Stages = readonly [Stage, ...Stage[]];

/** The check is repeated this long after the calibration, to catch a slow poller. */
const SECOND_LOOK_MS = 2_500;

export class WorkLesson {
  /** There was a sign of background work before the first scenario. */
  readonly isExpected: boolean;
  readonly #stages: Stages;
  readonly #endpoints: Promise<readonly string[]>;
  #learning: Promise<void> | null = null;

  private constructor(stages: Stages, signed: readonly string[]) {
    const [first] = stages;
    this.#stages = stages;
    this.isExpected = signed.length > 0;
    const isDecided = !first.state.tables?.hasLog || signed.length === Object.keys(first.target.file.operations).length;
    this.#endpoints = isDecided
      ? Promise.resolve(signed)
      : sleep(SECOND_LOOK_MS, undefined, { signal: first.signal }).then(() => endpointsWithSign(first));
    // Avoid an unhandled rejection. `learnIn` throws the error if a scenario needs the result.
    this.#endpoints.catch(() => undefined);
  }

  static async begin(stages: Stages): Promise<WorkLesson> {
    return new WorkLesson(stages, await endpointsWithSign(stages[0]));
  }

  get isLearned(): boolean {
    return this.#stages.every(({ running }) => running.workers?.patterns !== null);
  }

  /**
   * Learns the background work in this environment, or waits for the environment that has already begun to learn it.
   */
  learnIn(stage: Stage): Promise<void> {
    this.#learning ??= this.#learn(stage);
    return this.#learning;
  }

  async #learn(stage: Stage): Promise<void> {
    const { workers } = stage.running;
    if (workers === undefined || workers.patterns !== null) return;
    const endpoints = await this.#endpoints;
    const learn = () => learnWork(stage, workers, endpoints);
    const patterns = endpoints.length === 0 ? new Map() : await (stage.state.tables?.unrecorded(learn) ?? learn());
    for (const { running } of this.#stages) if (running.workers) running.workers.patterns = patterns;
  }
}

/** Lists the operations that show a sign of a background job, such as a write after the response. */
export async function endpointsWithSign({
  target: { file },
  running,
  groundTruth,
  state,
}: Stage): Promise<readonly string[]> {
  if (running.workers === undefined) return [];
  const { samples = [] } = (await state.tables?.readSoFar()) ?? {};
  const calls = running.dependencies?.plans.lesson?.footprints() ?? {};
  const isAnyLate = groundTruth.isLate || Boolean(state.tables?.strayWork);
  return Object.keys(file.operations).flatMap((name) => {
    const hasLateCall = calls[name]?.some(({ isAwaited }) => !isAwaited);
    const own = samples.filter(({ endpoint }) => endpoint === name);
    return speaksOfWork(file, name) || isAnyLate || hasLateCall || hasLateWrite(own) ? name : [];
  });
}

/** Ignores request logs and key records, which are often written right after the response without any job. */
function hasLateWrite(samples: readonly Sample[]): boolean {
  return samples
    .flatMap(({ writes }) => writes)
    .filter(({ traits }) => !traits.includes("key-columns") && !traits.includes("request"))
    .some(
      (one) =>
        one.traits.includes("late-update") || (one.traits.includes("late") && !isRepeatedByRetries(one, samples)),
    );
}
