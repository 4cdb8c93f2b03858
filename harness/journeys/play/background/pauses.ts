/** How long the work of a request pauses after its response. Each trial waits that long, so housekeeping must not count. */
import type { Statement } from "../../../store-proxy/statement.ts";

export interface TimedStep {
  readonly name: string;
  /** The same in equal plays, even if the text of the statement varies. */
  readonly kind: string;
  /** The silence that it has ended. 0 during a request. */
  readonly afterMs: number;
  /** A worker has sent it, and not a replica. */
  readonly isOfWorker?: boolean;
  /** Its result has shown that. */
  isHousekeeping?: true;
}

/** A poll has found a job. Plays wait for that poll, so the silence before it is no pause. */
export const FOUND_JOB: TimedStep = { name: "", kind: "", afterMs: 0 };

export function kindOf({ namesKeys, text, kind, reads, writes }: Statement): string {
  return namesKeys ? `${text.replace(/(sha)? .*/s, "")} ${writes.length}` : `${kind} ${writes} ${reads}`;
}

/** An equal play has ended alike with the steps `other`. So a step that it lacks is only a part of the silence. */
export function longestPauseMs(steps: readonly TimedStep[], other: readonly TimedStep[]): number {
  const usual = new Set(other.flatMap(({ kind, isHousekeeping }) => (isHousekeeping ? [] : kind)));
  let [longestMs, silentMs] = [0, 0];
  for (const step of steps) {
    silentMs = step === FOUND_JOB ? 0 : silentMs + step.afterMs;
    if (step.isHousekeeping || !usual.has(step.kind)) continue;
    longestMs = Math.max(longestMs, silentMs);
    silentMs = 0;
  }
  return longestMs;
}

/** The steps before a poll has found a job. */
export function beforeJob(steps: readonly TimedStep[]): readonly TimedStep[] {
  return steps.includes(FOUND_JOB) ? steps.slice(0, steps.indexOf(FOUND_JOB)) : steps;
}

/** The name of the last step of a handler that goes on after its response, in two equal plays. */
export function lastLateStepOf(steps: readonly TimedStep[], other: readonly TimedStep[]): string | undefined {
  const ofHandler = (all: readonly TimedStep[]) =>
    beforeJob(all).filter((one) => !one.isHousekeeping && !one.isOfWorker);
  const twinOf = ({ name }: TimedStep) => ofHandler(other).findLast((one) => one.name === name);
  const last = ofHandler(steps).findLast(twinOf);
  return last && (last.afterMs > 0 || twinOf(last)?.afterMs) ? last.name : undefined;
}
