/**
 * Measures the pauses in the work that follows a response.
 * Each trial waits that long, so unrelated background statements must not count.
 */
import type { Statement } from "../../../service/store-proxy/statement.ts";

export interface TimedStep {
  readonly name: string;
  /** A coarse form of the statement that stays the same between runs, even if its text varies. */
  readonly kind: string;
  /** How long the service was inactive before this step. 0 while a request is running. */
  readonly afterMs: number;
  /** Whether a background worker sent the statement, and not a replica. */
  readonly isOfWorker?: boolean;
  /** Set when a statement has ended: its text with its values, and a summary of its result. */
  ended?: { readonly identity: string; readonly result: string };
  /** Set when the result shows that the statement was background activity, unrelated to the request. */
  isHousekeeping?: true;
}

interface TimedPlay {
  readonly timeline: readonly TimedStep[];
  /** Whether a polling worker picked up a job during this execution of the request. */
  readonly isPolled: boolean;
  /** The longest idle time before a write that Idemproof's proxies cannot see, such as a write to a file. */
  readonly unobservedMs: number;
}

const SHORT_PAUSE_MS = 200;

/** Marks the moment at which polling picked up a job. Trials wait for polling separately, so the gap before it is not counted. */
export const FOUND_JOB: TimedStep = { name: "", kind: "", afterMs: 0 };

export function kindOf({ namesKeys, text, kind, reads, writes }: Statement): string {
  return namesKeys ? `${text.replace(/(sha)? .*/s, "")} ${writes.length}` : `${kind} ${writes} ${reads}`;
}

/**
 * Measures the longest idle time in a route's background work, from two executions of its request. Each trial must wait
 * that long for more work. An infrequent polling statement can look like such late work, and would slow down all
 * trials. So if only one execution has a long idle time, a third (`playAgain`) decides whether it is real.
 */
export async function usualPauseMs(
  first: TimedPlay,
  second: TimedPlay,
  playAgain: (pauseMs: number) => Promise<TimedPlay | undefined>,
): Promise<number> {
  const both = [pauseMsOf(first, second), pauseMsOf(second, first)];
  const [shortMs, longMs] = [Math.min(...both), Math.max(...both)];
  if (longMs < SHORT_PAUSE_MS || shortMs > 0) return longMs;
  const third = await playAgain(longMs);
  return third && [first, second].every((other) => pauseMsOf(third, other) === 0) ? 0 : longMs;
}

function pauseMsOf({ timeline, isPolled, unobservedMs }: TimedPlay, other: TimedPlay): number {
  const observedMs = longestPauseMs(timeline, other.timeline);
  // If a polling worker ran the job and all pauses were short, count only the pauses before the job began. Trials
  // already wait through short pauses inside a job (see `JobPace`).
  return isPolled && observedMs < SHORT_PAUSE_MS
    ? longestPauseMs(beforeJob(timeline), other.timeline)
    : Math.max(observedMs, unobservedMs);
}

/** The longest gap between `steps`. A step that is missing from `other`, an identical run, is incidental and ends no gap. */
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

/** The statements and calls that came before a background job was picked up. */
export function beforeJob(steps: readonly TimedStep[]): readonly TimedStep[] {
  return steps.includes(FOUND_JOB) ? steps.slice(0, steps.indexOf(FOUND_JOB)) : steps;
}

/** For a handler that keeps working after its response: the name of the last step that two identical runs share. */
export function lastLateStepOf(steps: readonly TimedStep[], other: readonly TimedStep[]): string | undefined {
  const ofHandler = (all: readonly TimedStep[]) =>
    beforeJob(all).filter((one) => !one.isHousekeeping && !one.isOfWorker);
  const twinOf = ({ name }: TimedStep) => ofHandler(other).findLast((one) => one.name === name);
  const last = ofHandler(steps).findLast(twinOf);
  return last && (last.afterMs > 0 || twinOf(last)?.afterMs) ? last.name : undefined;
}
