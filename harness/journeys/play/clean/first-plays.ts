/** The first clean plays of a request. They must equal its recording, and they show its timing, statements, and calls. */

import { until } from "../../../environment/until.ts";
import { differenceInWords, type StateChange, type StateDifference } from "../../../model/run/state-changes.ts";
import { describe, excerpt } from "../../../model/target/operation.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { beforeJob, lastLateStepOf, longestPauseMs } from "../background/pauses.ts";
import { isSamePoint } from "../gate/point-names.ts";
import type { FixedRequest, Play } from "../play.ts";
import { POLL_MS_MAX, QUIET_MS } from "../service/restorable-target.ts";
import type { CleanPlays } from "./clean-plays.ts";
import { expiredTokenIn } from "./expired-token.ts";
import { isSlight } from "./noise.ts";

/** Late work gets this much more time than its longest pause so far. */
const MARGIN = { times: 1.3, ms: 50 };
const SHORT_PAUSE_MS = 200;
const LOOK_EVERY_MS = 15;
/** So many differences explain a failed play. */
const NAMED_MAX = 2;

type Changes = readonly StateChange[];

export interface Recording {
  /** What had changed at its response and at later moments. The last one has all that followed it. */
  readonly ends: readonly Changes[];
  /** For how long after its response something changed. */
  readonly lateMs: number;
}

export type FirstPlays =
  /** `isWhole`: it explains the last end of the recording. */
  | { readonly result: "equal"; readonly isWhole: boolean }
  /** `isRefused`: not even its first play had a success. */
  | { readonly result: "writes-nothing" | "differs"; readonly reason: string; readonly isRefused?: true };

export async function playFirst(plays: CleanPlays, { ends, lateMs }: Recording): Promise<FirstPlays> {
  const { target, main } = plays;
  const whole = ends.at(-1) ?? [];
  const first = await playUntil(plays, [main.name], whole, lateMs);
  if (first.play.open.length > 0) return { ...refused(first.play, main), isRefused: true };
  const { changes } = first.play.end;
  const isOwn =
    first.points.some(({ at, isDurable }) => isDurable && !at.isLate) ||
    (first.points.length === 0 && first.atOnce.length > 0);
  // A read may only have met the job of an earlier request.
  const unasked = isOwn || changes.length === 0 ? [] : (await playUntil(plays, [], changes, lateMs)).play.end.changes;
  if (isAlike(plays, changes, unasked))
    return { result: "writes-nothing", reason: "a clean play of it changes nothing" };
  const second = await playUntil(plays, [main.name], changes, lateMs, true);
  if (second.play.open.length > 0) return refused(second.play, main);
  plays.learnNoise(second.play.end.changes, changes);
  if (first.play.end.beforeJobs && second.play.end.beforeJobs)
    plays.learnVarying(first.play.end.beforeJobs, second.play.end.beforeJobs);
  // Two plays within one second can agree on a text with a time in it.
  for (const end of ends.filter((one) => isAlike(plays, changes, one)))
    plays.learnVarying(changes, end, { only: isOfTime });
  // Only the plays are compared with each other, so the recording may differ slightly.
  const explains = (one: Changes, end: Changes): boolean => {
    const differences = plays.differences(one, end);
    return differences.length === 0 || (differences.every(isSlight) && one.some(({ expires }) => !expires));
  };
  const isPart = ends.some((end) => end.length > 0 && [changes, first.atOnce].some((one) => explains(one, end)));
  if (target.isLastResort && !isPart) plays.learnVarying(changes, whole);
  for (const other of [second.play.end.changes, ...(isPart ? [] : [whole])])
    target.noise.leaveOut(plays.differences(changes, other), changes, target.isLastResort);
  const isWhole = explains(changes, whole);
  if (!isWhole && !isPart) return differs(plays, "the recording", changes, whole);
  if (!plays.isEqual(second.play.end.changes, changes))
    return differs(plays, "another one", second.play.end.changes, changes);
  target.noise.noteSteady(changes.filter(({ place }) => second.play.end.changes.some((one) => one.place === place)));
  const pauseMs = Math.max(pauseMsOf(first, second), pauseMsOf(second, first));
  const lastLateStep = lastLateStepOf(first.timeline, second.timeline);
  if (lastLateStep !== undefined) target.lastLateSteps.set(main.name, lastLateStep);
  const firstNames = new Set(first.timeline.map(({ name }) => name));
  target.polls.heartbeats.noteWork(second.timeline.flatMap(({ name }) => (firstNames.has(name) ? name : [])));
  plays.quietMs = pauseMs === 0 ? QUIET_MS : MARGIN.times * pauseMs + MARGIN.ms;
  const beforeJobs = first.play.end.beforeJobs ?? second.play.end.beforeJobs;
  if (beforeJobs && first.isPolled) first.play.end.beforeJobs = beforeJobs;
  else delete first.play.end.beforeJobs;
  // A cache saves the second play some statements, and a timer may have added some.
  const isUsual = ({ at }: ObservedStep): boolean => first.points.some((one) => isSamePoint(one.at, at));
  const hasEffect = ({ at }: ObservedStep): boolean =>
    at.kind !== "read" && changes.some(({ place }) => place === at.place);
  plays.keep(
    first.play,
    second.points.filter((point) => isUsual(point) || hasEffect(point)),
  );
  plays.replicas = plays.tools.stage.running.urls.length;
  // Only the first replica may know the session.
  if (plays.replicas > 1 && !(await plays.control({}, 1))) plays.replicas = 1;
  return { result: "equal", isWhole };
}

async function playUntil(
  plays: CleanPlays,
  sequence: readonly string[],
  expected: Changes,
  lateMs: number,
  skipsIds = false,
) {
  const { target } = plays;
  const { gate } = target;
  const play = await plays.begin(sequenceTrial("clean", sequence), { skipsIds });
  for (const member of sequence) await play.send([member], 0);
  await plays.lookBeforeJobs(play);
  const [atOnce, earlySteps] = [play.end.changes, gate.timeline.length];
  let [seen, observedCount, unobservedMs] = [atOnce, gate.observed.length, 0];
  const isOver = async (): Promise<boolean> => {
    const isSettled = target.isSettled(QUIET_MS);
    const actual = await play.look();
    // No proxy observes a write to a file.
    if (!plays.isEqual(actual, seen) && gate.observed.length === observedCount && gate.job.worker === undefined)
      unobservedMs = gate.silentMs;
    [seen, observedCount] = [actual, gate.observed.length];
    return isSettled && isAlike(plays, actual, expected);
  };
  if (play.open.length === 0 && !(await until(isOver, lateMs, LOOK_EVERY_MS))) {
    await target.settle(QUIET_MS, POLL_MS_MAX);
    await play.look();
  }
  // The handler had not ended at the first look. A trial that ended in that state would have lost its work.
  if (beforeJob(gate.timeline).some((one, at) => at >= earlySteps && !one.isHousekeeping)) delete play.end.beforeJobs;
  const isPolled = gate.job.worker !== undefined;
  return { play, atOnce, isPolled, unobservedMs, timeline: [...gate.timeline], points: [...gate.observed] };
}

type FirstPlay = Awaited<ReturnType<typeof playUntil>>;

function pauseMsOf({ timeline, isPolled, unobservedMs }: FirstPlay, other: FirstPlay): number {
  const observedMs = longestPauseMs(timeline, other.timeline);
  // The gate waits for the short pauses of a job by itself.
  return isPolled && observedMs < SHORT_PAUSE_MS
    ? longestPauseMs(beforeJob(timeline), other.timeline)
    : Math.max(observedMs, unobservedMs);
}

/** Before the varying values are known: the same rows and cells are written, with the same words. */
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

function refused({ outcomes: [outcome] }: Play, { request, response }: FixedRequest) {
  const expired = expiredTokenIn(request);
  const text = outcome?.kind === "responded" ? ` (${excerpt(outcome.body.text.replace(/\s+/g, " "))})` : "";
  return {
    result: "differs" as const,
    reason: `a clean play got ${outcome && describe(outcome)}${text}, and the recording got ${describe(response)}${expired ? `: ${expired}` : ""}`,
  };
}

function differs(plays: CleanPlays, what: string, actual: Changes, expected: Changes): FirstPlays {
  const worstFirst = plays
    .differences(actual, expected)
    .toSorted((one, other) => Number(isSlight(one)) - Number(isSlight(other)));
  const words = worstFirst.slice(0, NAMED_MAX).map(differenceInWords);
  return { result: "differs", reason: `a clean play differs from ${what}: ${words.join(", and ")}` };
}
