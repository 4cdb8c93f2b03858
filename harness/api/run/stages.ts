/** Makes the `Stage` of each environment. All stages of a run share one run id and one clock, also across processes. */

import type { Journal } from "../../history/journal.ts";
import { newRunId } from "../../model/run/run-id.ts";
import type { EarlierRuns } from "../../model/run/saved-progress.ts";
import type { Target } from "../../model/target/target.ts";
import type { Environments } from "../../operations/run/environments.ts";
import { manyListeners } from "../../operations/run/running-order.ts";
import { openStage, type Stage } from "../../operations/run/stage.ts";

/** Keeps the ids and times of earlier runs and of workers apart, so that one history can hold them all. */
export interface Numbering {
  readonly runId: string;
  /** The value of the machine's monotonic clock that the history records as time 0. */
  readonly zeroMicros: number;
  readonly idPrefix: string;
  readonly lastAttempt: number;
}

type StageOf = (opened: Environments["first"]) => Stage;

export function numberingAfter(earlier: EarlierRuns | undefined): Numbering {
  const { count = 0, lastAt = 0, lastAttempt = 0 } = earlier ?? {};
  const idPrefix = count > 0 ? `run-${count + 1}-` : "";
  return { runId: newRunId(), zeroMicros: machineMicros() - lastAt, idPrefix, lastAttempt };
}

export function stageMaker(
  target: Target,
  journal: Journal,
  secrets: readonly string[],
  { signal, timeoutMs }: Pick<Stage, "signal" | "timeoutMs">,
  { runId, zeroMicros, idPrefix, lastAttempt }: Numbering,
): StageOf {
  const began = performance.now() - (machineMicros() - zeroMicros) / 1000;
  const now = (): number => Math.round((performance.now() - began) * 1000);
  return ([name, { target: running }]) => ({
    ...openStage({ name, runId, target, running, journal, secrets, now, signal, timeoutMs }),
    idPrefix,
    lastAttempt,
  });
}

/** Returns a function that starts an extra environment, runs `work` in it, and stops it. */
export function inAnother(environments: Environments, target: Target, stageOf: StageOf) {
  return async (signal: AbortSignal, work: (stage: Stage) => Promise<void>): Promise<void> => {
    const opened = await environments.openAnother?.(target, signal);
    if (opened === undefined) return;
    await using _ = opened[1];
    const stage = stageOf(opened);
    await work({ ...stage, signal: manyListeners(signal), idPrefix: `${stage.idPrefix}${opened[0]}-` });
  };
}

function machineMicros(): number {
  return Number(process.hrtime.bigint() / 1000n);
}
