/**
 * Replays a recorded request twice without a fault,
 * to check that it is reproducible and to learn its timing, statements, and calls.
 */

import type { StateChange, StateDifference } from "../../../model/run/state-changes.ts";
import { until } from "../../../service/until.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { beforeJob, lastLateStepOf, usualPauseMs } from "../background/pauses.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { isSamePoint } from "../gate/point-names.ts";
import { QUIET_MS } from "../service/waits.ts";
import { confirmedWrites, type Reading, sharesOneProxy, unseenWritesIn } from "./blind-spots.ts";
import type { CleanPlays } from "./clean-plays.ts";
import { learnDoubledCalls } from "./doubled-calls.ts";
import { isSlight } from "./noise.ts";
import { changesInWords, likelyCause, refusalInWords } from "./play-difference.ts";

/** The safety margin on top of the longest pause that was measured in the work after a response. */
const MARGIN = { times: 1.3, ms: 50 };
const LOOK_EVERY_MS = 15;

type Changes = readonly StateChange[];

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

export async function playFirst(plays: CleanPlays, { ends, lateMs, steps }: Recording): Promise<FirstPlays> {
  const { target, main } = plays;
  const whole = ends.at(-1) ?? [];
  const refused = ({ play, points }: FirstPlay) =>
    ({ result: "differs", reason: refusalInWords(play, main, likelyCause(steps, points)) }) as const;
  const differs = (what: string, { play, points }: FirstPlay, expected: Changes): FirstPlays => ({
    result: "differs",
    reason: changesInWords(what, plays.differences(play.end.changes, expected), likelyCause(steps, points)),
  });
  const first = await playUntil(plays, [main.name], whole, lateMs);
  if (first.play.open.length > 0) return { ...refused(first), isRefused: true };
  const { changes } = first.play.end;
  const isOwn =
    first.points.some(({ at, isDurable }) => isDurable && !at.isLate) ||
    (first.points.length === 0 && first.atOnce.length > 0);
  // The changes may come from an earlier request's job, so check whether they also happen without any request.
  const unasked = isOwn || changes.length === 0 ? [] : (await playUntil(plays, [], changes, lateMs)).play.end.changes;
  if (isAlike(plays, changes, unasked))
    return { result: "writes-nothing", reason: "a clean play of it changes nothing" };
  const second = await playUntil(plays, [main.name], changes, lateMs, { skipsIds: true });
  if (second.play.open.length > 0) return refused(second);
  plays.learnNoise(second.play.end.changes, changes);
  await learnDoubledCalls(plays, second.play.end.changes, changes);
  // Also look for doubled calls by comparing this run with the recording.
  // An extra call in the recording may be a late call of an earlier request.
  await learnDoubledCalls(plays, whole, changes, !plays.isEqual(ends[0] ?? [], whole));
  plays.learnCounters(changes, whole);
  target.noise.leaveOutFilled(main, plays.differences(changes, whole), changes);
  plays.results.learn(first.play, second.play, main.volatile);
  if (first.play.end.beforeJobs && second.play.end.beforeJobs)
    plays.learnVarying(first.play.end.beforeJobs, second.play.end.beforeJobs);
  // Two runs within one second can write the same timestamp text, so also compare with the older recording.
  for (const end of ends.filter((one) => isAlike(plays, changes, one)))
    plays.learnVarying(changes, end, { only: isOfTime });
  // Trials are compared only with replays, so small differences from the recording are acceptable.
  const explains = (one: Changes, end: Changes): boolean => {
    const differences = plays.differences(one, end);
    return differences.length === 0 || (differences.every(isSlight) && one.some(({ expires }) => !expires));
  };
  const isPart = ends.some((end) => end.length > 0 && [changes, first.atOnce].some((one) => explains(one, end)));
  if (target.isLastResort && !isPart) plays.learnVarying(changes, whole);
  for (const other of [second.play.end.changes, ...(isPart ? [] : [whole])])
    target.noise.leaveOut(plays.differences(changes, other), changes, target.isLastResort);
  const isWhole = explains(changes, whole);
  if (!isWhole && !isPart) return differs("the recording", first, whole);
  if (!plays.isEqual(second.play.end.changes, changes)) return differs("another one", second, changes);
  target.noise.noteSteady(changes.filter(({ place }) => second.play.end.changes.some((one) => one.place === place)));
  const pauseMs = await usualPauseMs(first, second, (longMs) => playAgain(plays, first, longMs));
  const lastLateStep = lastLateStepOf(first.timeline, second.timeline);
  if (lastLateStep !== undefined) target.origin.lastLateSteps.set(main.name, lastLateStep);
  const firstNames = new Set(first.timeline.map(({ name }) => name));
  target.polls.heartbeats.noteWork(second.timeline.flatMap(({ name }) => (firstNames.has(name) ? name : [])));
  plays.quietMs = pauseMs === 0 ? QUIET_MS : withMargin(pauseMs);
  const beforeJobs = first.play.end.beforeJobs ?? second.play.end.beforeJobs;
  if (beforeJobs && first.isPolled) first.play.end.beforeJobs = beforeJobs;
  else delete first.play.end.beforeJobs;
  // Prefer the statements that both runs sent: a warm cache skips some, and a timer may add some.
  const isUsual = ({ at }: ObservedStep): boolean => first.points.some((one) => isSamePoint(one.at, at));
  const hasEffect = ({ at }: ObservedStep): boolean =>
    at.kind !== "read" && changes.some(({ place }) => place === at.place);
  plays.keep(
    first.play,
    second.points.filter((point) => isUsual(point) || hasEffect(point)),
  );
  plays.replicas = plays.service.running.urls.length;
  // Use one replica if the request fails on the second, as when the login session is in the memory of the first.
  if (plays.replicas > 1 && !(await plays.control({}, 1))) plays.replicas = 1;
  plays.hasUnknownWorker = first.isPolled && plays.replicas > 1 && sharesOneProxy(plays.service.running);
  const thirdPlay = async () => (await playUntil(plays, [main.name], changes, lateMs)).unseen;
  plays.unseenWrites = await confirmedWrites(first.unseen, second.unseen, thirdPlay);
  return { result: "equal", isWhole };
}

async function playUntil(
  plays: CleanPlays,
  sequence: readonly string[],
  expected: Changes,
  lateMs: number,
  { skipsIds = false, quietMs = 0 } = {},
) {
  const { target } = plays;
  const { gate } = target;
  const beganAt = performance.now();
  const play = await plays.begin(sequenceTrial("clean", sequence), { skipsIds });
  const readings: Reading[] = [{ at: beganAt, checkpoint: play.base }];
  play.onLook = (at, checkpoint) => readings.push({ at, checkpoint });
  for (const member of sequence) await play.send([member], 0);
  // Read the stores at once, so that a worker's later write to the same table is not attributed to the request.
  readings.push({ at: performance.now(), checkpoint: await target.state.checkpoint() });
  await plays.lookBeforeJobs(play);
  const [atOnce, earlySteps] = [play.end.changes, gate.timeline.length];
  let [seen, observedCount, unobservedMs] = [atOnce, gate.observed.length, 0];
  if (quietMs > 0) await target.waits.settle(quietMs);
  const isOver = async (): Promise<boolean> => {
    const isSettled = target.waits.isSettled(QUIET_MS);
    const actual = await play.look();
    // A change without an observed statement is a write to a file, so measure its delay here.
    if (!plays.isEqual(actual, seen) && gate.observed.length === observedCount && gate.job.worker === undefined)
      unobservedMs = gate.silentMs;
    [seen, observedCount] = [actual, gate.observed.length];
    return isSettled && isAlike(plays, actual, expected);
  };
  if (play.open.length === 0 && !(await until(isOver, lateMs, LOOK_EVERY_MS))) {
    await target.waits.settle(QUIET_MS, POLL_MS_MAX);
    await play.look();
  }
  // The handler was still running when `beforeJobs` was read, so that state is not a valid outcome.
  if (beforeJob(gate.timeline).some((one, at) => at >= earlySteps && !one.isHousekeeping)) delete play.end.beforeJobs;
  const isPolled = gate.job.worker !== undefined;
  const [timeline, points] = [[...gate.timeline], [...gate.observed]];
  play.onLook = undefined;
  return { play, atOnce, isPolled, unobservedMs, timeline, points, unseen: await unseenWritesIn(plays, readings) };
}

type FirstPlay = Awaited<ReturnType<typeof playUntil>>;

/**
 * Runs the request again, and waits long enough to see writes that the service makes after `pauseMs` of idle time.
 * Returns undefined if the request does not succeed, or if its changes differ from those of `first`.
 */
async function playAgain(plays: CleanPlays, first: FirstPlay, pauseMs: number): Promise<FirstPlay | undefined> {
  const { changes } = first.play.end;
  const again = await playUntil(plays, [plays.main.name], changes, 0, { quietMs: withMargin(pauseMs) });
  return again.play.open.length === 0 && isAlike(plays, again.play.end.changes, changes) ? again : undefined;
}

function withMargin(pauseMs: number): number {
  return MARGIN.times * pauseMs + MARGIN.ms;
}

/** Whether two runs wrote the same rows and cells. Values with digits may differ, because ids and times are not yet masked. */
function isAlike(plays: CleanPlays, one: Changes, other: Changes): boolean {
  return plays.differences(one, other).every((difference) => {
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
