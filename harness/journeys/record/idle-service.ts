/** What a run learns from the service before its first request. */
import { differencesBetween, siteOfDifference } from "../../model/run/state-changes.ts";
import type { TrialTraces } from "../../service/trace/trial-traces.ts";
import { until } from "../../service/until.ts";
import type { RestorableTarget } from "../play/service/restorable-target.ts";
import type { Checkpoint } from "../play/state/checkpoint.ts";
import type { RecordedTest } from "./record-test.ts";

/**
 * Times for watching the idle service. Statements before `start` may be start-up work. The watch ends at `least`, or as
 * late as `most` if a poll came only once or rows changed. `slow-polls.ts` finds slower polls.
 */
const OBSERVE_MS = { start: 600, least: 1_800, most: 3_000 };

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
  const restless = await observeIdle(target);
  return { restless, statements: traces.endIdleTime(), start: await target.state.checkpoint() };
}

/** Watches the idle service to learn its polling. Returns the tables and columns that change without a request. */
export async function observeIdle(
  target: RestorableTarget,
  leastMs: number = OBSERVE_MS.least,
): Promise<readonly string[]> {
  const sitesDuring = async (wait: () => Promise<unknown>): Promise<readonly string[]> => {
    const before = await target.state.checkpoint();
    await wait();
    const changes = target.state.changes(before, await target.state.checkpoint());
    return differencesBetween(changes, [], {}).map(siteOfDifference);
  };
  const end = performance.now() + leastMs;
  await target.clock.untilStarted(OBSERVE_MS.start);
  target.gate.isUnasked = true;
  const early = await sitesDuring(() => target.waits.pass(end - performance.now()));
  const isKnown = (): boolean => early.length === 0 && !target.polls.hasUnknownPeriod;
  const late = await sitesDuring(() => until(isKnown, OBSERVE_MS.most - OBSERVE_MS.least));
  await target.clock.learnPolls();
  target.gate.isUnasked = false;
  const { storeProxies, workers } = target.service.running;
  for (const proxy of [...storeProxies, ...(workers?.all.map((one) => one.proxy) ?? [])]) proxy?.ofStart.end();
  const restless = [...new Set(early.filter((site) => late.includes(site)))];
  for (const site of restless) target.noise.varying[site] = "write";
  return restless;
}
