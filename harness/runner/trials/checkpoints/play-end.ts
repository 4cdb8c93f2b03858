/**
 * Brings a trial to its end: clients retry, jobs run, and leases run out. It ends as soon as it equals a clean
 * sequence, so only a trial that looks wrong costs a wait.
 */

import { until } from "../../../environment/until.ts";
import type { TrialReview } from "../../../model/run/restored.ts";
import type { Play } from "./play.ts";
import { POLL_MS_MAX } from "./restorable-target.ts";

/** A usual lease runs out first. A claim may last for ten minutes, and a job may wait for hours. */
export const AGES_MS = { lease: 65_000, claim: 600_000, job: 4 * 3_600_000 };
/** A second play also waits in real time, for timers in the memory of the service, and for slower polls. */
const REAL_WAIT_MS = { afterFault: 2_500, afterRace: 400 };
export const PATIENT_POLL_MS_MAX = 15_000;
const LOOK_EVERY_MS = 15;

export interface Ending {
  review(): TrialReview;
  /** An earlier trial has ended like this after all waits. */
  isKnown(review: TrialReview): boolean;
  /** The member that comes again even after a success, if the trial has reached this level. */
  comesAgain(level: TrialReview["level"]): string | undefined;
}

export function isWrong({ level }: TrialReview): boolean {
  return level === "failure" || level === "question";
}

export async function playToTheEnd(play: Play, ending: Ending): Promise<TrialReview> {
  const { target, quietMs, tools } = play.setting;
  const { patienceMs = AGES_MS.claim, work } = tools.stage.target.file;
  const { kind } = play.trial.plan;
  const { isSecondPlay } = play.end;
  const pollMs = isSecondPlay ? Math.max(PATIENT_POLL_MS_MAX, work?.comesBackMs ?? 0) : POLL_MS_MAX;
  const retry = async (members: readonly string[]): Promise<void> => {
    for (const member of new Set(members)) await play.send([member], play.outcomes.length);
  };
  const look = async (leastMs = 0): Promise<TrialReview> => {
    const from = performance.now();
    await target.jobs.untilDone(play.end.isInJob || kind === "fault");
    await target.settle(quietMs);
    const isOver = async (): Promise<boolean> => {
      if (!target.isSettled(quietMs)) return false;
      const isSettled = performance.now() - from >= leastMs && target.isSettled(quietMs, pollMs);
      await play.look();
      return isSettled || ending.review().level === "right";
    };
    if (!(await until(isOver, leastMs + 3 * (quietMs + pollMs), LOOK_EVERY_MS))) await play.look();
    return ending.review();
  };
  const again = async (last: TrialReview): Promise<TrialReview> => {
    // Each retry of a request that hangs costs a timeout, so only the oldest state gets one.
    if (play.isHanging && (play.end.agedMs ?? 0) < patienceMs) return last;
    const open =
      isWrong(last) && kind !== "variation" && kind !== "repeat" && (kind === "fault" || !last.hasSurplus)
        ? play.open
        : [];
    const members = [...open, ...(kind === "fault" ? [ending.comesAgain(last.level) ?? []].flat() : [])];
    await retry(members);
    return members.length === 0 ? last : look();
  };

  if (["fault", "order", "early"].includes(kind) && play.open.length > 0) {
    await target.settle(quietMs);
    if ((await play.look()).some((one) => one.kind === "delete" || one.kind === "update"))
      play.end.beforeRetry = play.end.changes;
    await retry(play.open);
  }
  let review = await again(await look());
  if (review.isFinal) return review;
  if (isSecondPlay && isWrong(review)) {
    const realMs = REAL_WAIT_MS[kind === "fault" || kind === "early" || kind === "order" ? "afterFault" : "afterRace"];
    review = await again(await look(Math.max(realMs, work?.comesBackMs ?? 0)));
  }
  // Without a fault, age could only hide a duplicate that expires.
  if (kind !== "fault" && (review.hasSurplus || !isWrong(review) || kind === "variation")) return review;
  // Only a poll or a retry can notice an age. No proxy hears the polls of SQLite, so they get real time.
  const unheardMs = isSecondPlay && kind === "fault" && tools.stage.running.controls.sqlite ? POLL_MS_MAX : 0;
  const mayNotice = target.polls.size > 0 || unheardMs > 0 || play.open.length > 0 || ending.comesAgain("failure");
  if (!mayNotice && !(await target.jobs.areOpen())) return review;
  for (const ms of [Math.min(AGES_MS.lease, patienceMs), play.open.length > 0 ? patienceMs : AGES_MS.job]) {
    if (review.level === "right" || (!isSecondPlay && ending.isKnown(review))) break;
    await target.age(play.base, ms - (play.end.agedMs ?? 0));
    play.end.agedMs = ms;
    review = await look(unheardMs);
    // By now a key may have expired, so a client that has its answer must not come again.
    if (isWrong(review)) review = await again(review);
    if (!isWrong(review)) break;
  }
  return review;
}
