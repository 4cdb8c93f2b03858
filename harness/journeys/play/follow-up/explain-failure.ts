/**
 * Looks for a harmless explanation of a confirmed failure: a slow poll, a timer, a delayed job,
 * a later request that repairs the state, or stored work that may still finish. The results go into `play.end`.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { TrialEnd, TrialReview } from "../../../model/run/route-facts.ts";
import { differencesBetween } from "../../../model/run/state-changes.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { placeOfWrong } from "../../../model/run/wrong-place.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { shortName } from "../../../service/store-proxy/statement-watch.ts";
import { jobsIn } from "../background/queue-jobs.ts";
import { isWrong } from "../ending/ending.ts";
import { PATIENT_POLL_MS_MAX } from "../ending/settling.ts";
import type { Play } from "../play.ts";
import { groupOf } from "../recorded-group.ts";
import type { RouteSetting } from "../route-setting.ts";
import type { Checkpoint } from "../state/checkpoint.ts";
import type { Played, TrialPlayer } from "../trial-player.ts";
import { dropHealedRules, healerOf } from "./healing.ts";
import { placeOfStoredWork } from "./late-recovery.ts";
import { conditionsOf } from "./race-conditions.ts";

const TIMER_TIMES = 4;

/** Call this right after the confirmation run, while the stores still hold its final state. */
export async function explainFailure(player: TrialPlayer, plan: TrialPlan, second: Played): Promise<void> {
  const { setting, later, findings, judge } = player.route;
  const [{ play }, { target, service }] = [second, setting];
  if (second.review.sites.includes("open-transaction")) return;
  const ended = await target.state.checkpoint();
  const hasMetJob = target.gate.job.worker !== undefined;
  const statements = target.gate.observed.map(({ at }) => at.statement?.name);
  const isOnlyRule = play.end.brokenRules !== undefined && second.review.places.length === 0;
  const mayBeLate = (plan.kind === "fault" || isOnlyRule) && service.target.file.work?.comesBackMs === undefined;
  const slowPoll = mayBeLate && !play.abandonedIn && !second.review.hasSurplus && slowPollOf(play, ended);
  if (slowPoll) play.end.slowPoll = slowPoll;
  // Check that the request still works, because the trial may have destroyed an in-memory login session.
  await setting.controlRuns.demand();
  const tookMs = ended.atMs - play.base.atMs;
  await observeTimers(setting, second, tookMs);
  await waitAsLong(player, second, tookMs, hasMetJob);
  await dropHealedRules(setting, later, play, ended);
  const review = await player.reviewInFull(second);
  if (!isWrong(review)) return;
  const healedBy =
    plan.story === undefined && !plan.expects && (await healerOf(setting, later, { play, ended, review }));
  const reviewWith = (changes: TrialEnd["changes"]): TrialReview =>
    judge.review(groupOf(player.route), { ...play.record(), end: { ...play.end, changes } });
  const isUnexplained =
    !healedBy && !play.end.slowPoll && (review.level === "failure" || play.abandonedIn !== undefined);
  const storedIn =
    mayBeLate &&
    isUnexplained &&
    (review.reservedIn ?? (await placeOfStoredWork(setting, { play, ended, review, statements, reviewWith })));
  if (play.abandonedIn) play.end.hasAbandonedJob = true;
  if (healedBy) play.end.healedBy = healedBy;
  else if (storedIn) play.end.storedIn = storedIn;
  else if (!plan.isOfRules && !findings.hasFailedLike(player.named(plan)) && isNewRace(setting, plan, review))
    Object.assign(play.end, await conditionsOf(plan, setting, (other) => fails(player, other)));
}

/** Many races of a route do the same harm, and one series of plain races serves them all. */
function isNewRace({ requests, target }: RouteSetting, { steps: [step] }: TrialPlan, { wrong }: TrialReview): boolean {
  if (step?.do !== "overtake") return true;
  const { racedPlainly } = target.noise;
  const harms = wrong.map((one) => `${requests.main.route} ${placeOfWrong(one)}`);
  const isNew = harms.some((one) => !racedPlainly.has(one));
  if (step.members.length > 1) for (const one of harms) racedPlainly.add(one);
  return isNew;
}

/** Names a poll that could still repair the state, but runs too rarely to wait for. */
function slowPollOf({ end, setting: { target, service } }: Play, ended: Checkpoint): string | undefined {
  const tables = end.changes.map(({ place }) => baseNameOf(place));
  const poll = target.polls.overdueAt(tables, PATIENT_POLL_MS_MAX);
  if (poll) return redacted(shortName(poll), service.secrets);
  const jobs = jobsIn(ended);
  const hasQueuedJob = jobs ? jobs !== "none" : target.gate.hasQueue;
  return end.isInJob && hasQueuedJob ? "the retry of the queue" : undefined;
}

/**
 * Watches for a timer that could explain the failure.
 * To hit both runs of the trial, its period cannot be much longer than a run.
 */
async function observeTimers(setting: RouteSetting, { play, review }: Played, tookMs: number): Promise<void> {
  const { state, noise } = setting.target;
  const places = play.end.changes.flatMap((one) => (noise.mayBeOfTimer(one) ? one.place : []));
  if (review.places.length === 0 || !review.places.every((place) => places.includes(place))) return;
  // Changes of the idle service to tables that no request writes are attributed to timers.
  const before = await state.checkpoint();
  await sleep(Math.min(TIMER_TIMES * tookMs, PATIENT_POLL_MS_MAX), undefined, { signal: setting.service.signal });
  const changes = state.changes(before, await state.checkpoint()).filter((one) => noise.mayBeOfTimer(one));
  noise.noteTimers(differencesBetween(changes, [], {}));
}

/**
 * Runs a baseline that lasts as long as the failed trial.
 * That reveals differences that time alone causes, such as an earlier request's delayed job or an expired Redis key.
 */
async function waitAsLong(player: TrialPlayer, second: Played, waitsMs: number, hasMetJob: boolean): Promise<void> {
  const { baselines, target } = player.route.setting;
  const { trial, end } = second.play;
  const { places, nearest } = await player.reviewInFull(second);
  const usual = new Set(baselines.trials[0]?.end.changes.map(({ place }) => place));
  const mayBeOfJob = hasMetJob && places.some((place) => !usual.has(place));
  const mayRunOut = (place: string): boolean => target.origin.expiries.mayRunOut(place, waitsMs);
  const outlastsKeys = !mayBeOfJob && trial.plan.kind === "fault" && places.some(mayRunOut);
  if (isWrong(player.review(second.play)) && (mayBeOfJob || outlastsKeys))
    await baselines.of(nearest, trial.plan, { isPatient: true, waitsMs, outlastsKeys, agedMs: end.agedMs });
}

/** Runs a trial, and returns whether it failed. Undefined if its breakpoint was not hit. */
async function fails(player: TrialPlayer, plan: TrialPlan): Promise<boolean | undefined> {
  const played = await player.play(plan, false);
  return played ? isWrong(await player.reviewInFull(played)) : undefined;
}
