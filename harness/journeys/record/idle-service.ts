/** What a run learns from the service before its first request. */
import type { TrialTraces } from "../../runner/trace/trial-traces.ts";
import type { RestorableTarget } from "../play/service/restorable-target.ts";
import type { Checkpoint } from "../play/state/checkpoint.ts";
import type { RecordedTest } from "./record-test.ts";

export interface IdleService {
  readonly start: Checkpoint;
  /** The sites that change without a request. */
  readonly restless: readonly string[];
  /** What the service sends by itself, as a trace shows it. */
  readonly statements: readonly string[];
}

/** `init --run` has recorded the only journey, and the run goes on in the same processes. */
export interface FirstRecording extends IdleService {
  readonly target: RestorableTarget;
  readonly recorded: RecordedTest;
}

export async function observeIdleService(target: RestorableTarget, traces: TrialTraces): Promise<IdleService> {
  const restless = await target.observeIdle();
  return { restless, statements: traces.endIdleTime(), start: await target.checkpoint() };
}
