/**
 * Replays a recorded request twice without a fault,
 * to check that it is reproducible and to learn its timing, statements, and calls.
 */

import type { Changes, StateDifference } from "../../../model/run/state-changes.ts";
import { PlayLines } from "../../../service/trace/play-lines.ts";
import { until } from "../../../service/until.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { beforeJob, FOUND_JOB, lastLateStepOf, usualPauseMs } from "../background/pauses.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { isSamePoint } from "../gate/point-names.ts";
import type { RouteSetting } from "../route-setting.ts";
import { QUIET_MS } from "../service/waits.ts";
import { callsWithoutMock, confirmedWrites, type Reading, sharesOneProxy, unseenWritesIn } from "./blind-spots.ts";
import { learnDoubledCalls } from "./doubled-calls.ts";
import { dependsOnMockAddress } from "./mock-address.ts";
import { isSlight } from "./noise.ts";
import { changesInWords, likelyCause, refusalInWords } from "./play-difference.ts";

/** The safety margin on top of the longest pause that was measured in the work after a response. */
const MARGIN = { times: 1.3, ms: 50 };
const LOOK_EVERY_MS = 15;

export interface Recording {
  /** The recorded changes at the time of the response and at later moments. The last entry includes all background work. */
  readonly ends: readonly Changes[];
  readonly steps: readonly ObservedStep[];
  /** For how long after the response the stores kept changing. */
  readonly lateMs: number;
}

export type FirstPlays =
  /** The replay matches. `isWhole`: it also reproduces all background work of the recording. */
  | { readonly result: "equal"; readonly isWhole: boolean }
  /** The replay does not match. `isRefused`: even the first replay got no successful response. */
  | { readonly result: "writes-nothing" | "differs"; readonly reason: string; readonly isRefused?: true };

export async function playFirst(setting: RouteSetting, { ends, lateMs, steps }: Recording): Promise<FirstPlays> {
  const { target, requests, comparison, learnt, baselines, service, controlRuns } = setting;
  const whole = ends.at(-1) ?? [];
  const refused = ({ play, points }: FirstPlay) =>
    ({ result: "differs", reason: refusalInWords(play, requests.main, likelyCause(steps, points)) }) as const;
  const differs = (what: string, { play, points }: FirstPlay, expected: Changes): FirstPlays => ({
    result: "differs",
    reason: changesInWords(what, comparison.differences(play.end.changes, expected), likelyCause(steps, points)),
  });
  const first = await playUntil(setting, [requests.main.name], whole, lateMs);
  if (first.play.open.length > 0) return { ...refused(first), isRefused: true };
  const { changes } = first.play.end;
  const isOwn =
    first.points.some(({ at, isDurable }) => isDurable && !at.isLate) ||
    (first.points.length === 0 && first.atOnce.length > 0);
  // The changes may come from an earlier request's job, so check whether they also happen without any request.
  const unasked = isOwn || changes.length === 0 ? [] : (await playUntil(setting, [], changes, lateMs)).play.end.changes;
  if (isAlike(setting, changes, unasked))
    return { result: "writes-nothing", reason: "a baseline of it changes nothing" };
  // Trace the second play, because the first may also fill caches and open connections.
  const isTraced = service.target.isCompared === true;
  const second = await playUntil(setting, [requests.main.name], changes, lateMs, { skipsIds: true, isTraced });
  if (second.play.open.length > 0) return refused(second);
  comparison.learnNoise(second.play.end.changes, changes);
  await learnDoubledCalls(setting, second.play.end.changes, changes);
  // Also look for doubled calls by comparing this run with the recording.
  // An extra call in the recording may be a late call of an earlier request.
  await learnDoubledCalls(setting, whole, changes, !comparison.isEqual(ends[0] ?? [], whole));
  comparison.learnCounters(changes, whole);
  target.noise.leaveOutFilled(requests.main, comparison.differences(changes, whole), changes);
  learnt.results.learn(first.play, second.play, requests.main.volatile);
  if (first.play.end.beforeJobs && second.play.end.beforeJobs)
    comparison.learnVarying(first.play.end.beforeJobs, second.play.end.beforeJobs);
  // Two runs within one second can write the same timestamp text, so also compare with the older recording.
  for (const end of ends.filter((one) => isAlike(setting, changes, one)))
    comparison.learnVarying(changes, end, { only: isOfTime });
  // Trials are compared only with replays, so small differences from the recording are acceptable.
  const explains = (one: Changes, end: Changes): boolean => {
    const differences = comparison.differences(one, end);
    return differences.length === 0 || (differences.every(isSlight) && one.some(({ expires }) => !expires));
  };
  const isPart = ends.some((end) => end.length > 0 && [changes, first.atOnce].some((one) => explains(one, end)));
  if (target.isLastResort && !isPart) comparison.learnVarying(changes, whole);
  for (const other of [second.play.end.changes, ...(isPart ? [] : [whole])])
    target.noise.leaveOut(comparison.differences(changes, other), changes, target.isLastResort);
  const isWhole = explains(changes, whole);
  if (!isWhole && !isPart) return differs("the recording", first, whole);
  if (!comparison.isEqual(second.play.end.changes, changes)) return differs("another one", second, changes);
  target.noise.noteSteady(changes.filter(({ place }) => second.play.end.changes.some((one) => one.place === place)));
  const pauseMs = await usualPauseMs(first, second, (longMs) => playAgain(setting, first, longMs));
  const lastLateStep = lastLateStepOf(first.timeline, second.timeline);
  if (lastLateStep !== undefined) target.origin.lastLateSteps.set(requests.main.name, lastLateStep);
  const firstNames = new Set(first.timeline.map(({ name }) => name));
  target.polls.heartbeats.noteWork(second.timeline.flatMap(({ name }) => (firstNames.has(name) ? name : [])));
  learnt.quietMs = pauseMs === 0 ? QUIET_MS : withMargin(pauseMs);
  if (lastLateStep !== undefined) target.origin.lateQuietMs.set(requests.main.route, learnt.quietMs);
  const beforeJobs = first.play.end.beforeJobs ?? second.play.end.beforeJobs;
  if (beforeJobs && first.isPolled) first.play.end.beforeJobs = beforeJobs;
  else delete first.play.end.beforeJobs;
  // Prefer the statements that both runs sent: a warm cache skips some, and a timer may add some.
  const isUsual = ({ at }: ObservedStep): boolean => first.points.some((one) => isSamePoint(one.at, at));
  const hasEffect = ({ at }: ObservedStep): boolean =>
    at.kind !== "read" && changes.some(({ place }) => place === at.place);
  baselines.keep(
    first.play,
    second.points.filter((point) => isUsual(point) || hasEffect(point)),
  );
  learnt.replicas = service.running.urls.length;
  // Use one replica if the request fails on the second, as when the login session is in the memory of the first.
  if (learnt.replicas > 1 && !(await controlRuns.passes({}, 1))) learnt.replicas = 1;
  if (await dependsOnMockAddress(setting, first.play, second.play)) target.origin.pinnedRoutes.add(requests.main.route);
  learnt.hasUnknownWorker = first.isPolled && learnt.replicas > 1 && sharesOneProxy(service.running);
  const thirdPlay = async () => (await playUntil(setting, [requests.main.name], changes, lateMs)).unseen;
  learnt.unseenWrites = await confirmedWrites(first.unseen, second.unseen, thirdPlay);
  learnt.unmockedCalls = await callsWithoutMock(setting, [first.unmocked, second.unmocked]);
  return { result: "equal", isWhole };
}

async function playUntil(
  setting: RouteSetting,
  sequence: readonly string[],
  expected: Changes,
  lateMs: number,
  { skipsIds = false, quietMs = 0, isTraced = false } = {},
) {
  const { target, plays, comparison } = setting;
  const { gate } = target;
  const beganAt = performance.now();
  const play = await plays.begin(sequenceTrial("clean", sequence, isTraced ? { tracedRequest: setting.name } : {}), {
    skipsIds,
  });
  using _ = isTraced ? PlayLines.of(setting.service)?.during(play.trial.marker) : undefined;
  using calls = await setting.service.running.unmockedCalls?.watch();
  const readings: Reading[] = [{ at: beganAt, checkpoint: play.base }];
  play.onLook = (at, checkpoint) => readings.push({ at, checkpoint });
  for (const member of sequence) await play.send([member], 0);
  // Read the stores at once, so that a worker's later write to the same table is not attributed to the request.
  readings.push({ at: performance.now(), checkpoint: await target.state.checkpoint() });
  await plays.lookBeforeJobs(play);
  const [atOnce, earlySteps] = [play.end.changes, gate.timeline.length];
  let [seen, observedCount, unobservedMs] = [atOnce, gate.observed.length, 0];
  if (quietMs > 0) await target.waits.settle(quietMs);
  /** The number of steps at the first moment when all polls had run but the state still differed from `expected`. */
  let polledCount = Infinity;
  const isOver = async (): Promise<boolean> => {
    const isSettled = target.waits.isSettled(QUIET_MS);
    const actual = await play.look();
    // A change without an observed statement is a write to a file, so measure its delay here.
    if (!comparison.isEqual(actual, seen) && gate.observed.length === observedCount && gate.job.worker === undefined)
      unobservedMs = gate.silentMs;
    [seen, observedCount] = [actual, gate.observed.length];
    if (!isSettled) return false;
    if (isAlike(setting, actual, expected)) return true;
    if (target.waits.isSettled(QUIET_MS, POLL_MS_MAX)) polledCount = Math.min(polledCount, gate.timeline.length);
    return false;
  };
  if (play.open.length === 0 && !(await until(isOver, lateMs, LOOK_EVERY_MS))) {
    await target.waits.settle(QUIET_MS, POLL_MS_MAX);
    await play.look();
  }
  if (gate.timeline.slice(polledCount).includes(FOUND_JOB)) target.origin.hasDelayedJobs = true;
  // The handler was still running when `beforeJobs` was read, so that state is not a valid outcome.
  if (beforeJob(gate.timeline).some((one, at) => at >= earlySteps && !one.isHousekeeping)) delete play.end.beforeJobs;
  const isPolled = gate.job.worker !== undefined;
  const [timeline, points] = [[...gate.timeline], [...gate.observed]];
  play.onLook = undefined;
  const unmocked = { calls: calls?.list() ?? [], ms: Date.now() - play.base.atMs };
  const unseen = await unseenWritesIn(setting, readings);
  return { play, atOnce, isPolled, unobservedMs, timeline, points, unmocked, unseen };
}

type FirstPlay = Awaited<ReturnType<typeof playUntil>>;

/**
 * Runs the request again, and waits long enough to see writes that the service makes after `pauseMs` of idle time.
 * Returns undefined if the request does not succeed, or if its changes differ from those of `first`.
 */
async function playAgain(setting: RouteSetting, first: FirstPlay, pauseMs: number): Promise<FirstPlay | undefined> {
  const { changes } = first.play.end;
  const again = await playUntil(setting, [setting.name], changes, 0, { quietMs: withMargin(pauseMs) });
  return again.play.open.length === 0 && isAlike(setting, again.play.end.changes, changes) ? again : undefined;
}

function withMargin(pauseMs: number): number {
  return MARGIN.times * pauseMs + MARGIN.ms;
}

/** Whether two runs wrote the same rows and cells. Values with digits may differ, because ids and times are not yet masked. */
function isAlike({ comparison }: RouteSetting, one: Changes, other: Changes): boolean {
  return comparison.differences(one, other).every((difference) => {
    if (difference.side !== "other") return false;
    const values = [difference.actual, difference.expected];
    return values.every((value) => /\d/.test(value ?? "") && value !== difference.change.was?.[difference.column]);
  });
}

function isOfTime(difference: StateDifference): boolean {
  return (
    difference.side === "other" && (difference.laterBy !== undefined || difference.actual?.startsWith("[") === true)
  );
}
