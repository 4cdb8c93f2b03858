/** What a run learns from the service before its first request. */
import type { TrialTraces } from "../../service/trace/trial-traces.ts";
import type { RestorableTarget } from "../play/service/restorable-target.ts";
import type { Checkpoint } from "../play/state/checkpoint.ts";
import type { RecordedTest } from "./record-test.ts";

export interface IdleService {
  readonly start: Checkpoint;
  /** The tables and columns that change without a request. */
  readonly restless: readonly string[];
  /** The statements that the idle service sends, in the form that traces use. */
  readonly statements: readonly string[];
}

/** The recording and the running service that `init --run` hands to its run, so that the test is not recorded twice. */
export interface FirstRecording extends IdleService {
  readonly target: RestorableTarget;
  /** Undefined for a suite, whose requests the run replays itself. */
  readonly recorded: RecordedTest | undefined;
}

export async function observeIdleService(target: RestorableTarget, traces: TrialTraces): Promise<IdleService> {
  const restless = await target.observeIdle();
  return { restless, statements: traces.endIdleTime(), start: await target.checkpoint() };
}
