/**
 * Simulates elapsed time by backdating the timestamps that a trial has stored,
 * so that leases expire and delayed jobs become due.
 */
import type { TrialReview } from "../../../model/run/route-facts.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import type { Play } from "../play.ts";
import { AGES_MS, type Ending, isWrong, patienceMsOf, recoversFromFault } from "./ending.ts";
import { jobsOnRowsOf } from "./next-runs.ts";
import { needsRetry, type Retries } from "./retrying.ts";
import { settledReview } from "./settling.ts";

export async function ageStoredTimes(ending: Ending, retries: Retries, last: TrialReview): Promise<TrialReview> {
  const { play } = ending;
  if (!mayAgeHelp(play, last) || !(await isAgeNoticed(ending, retries))) return last;
  const endOf = ({ sites }: TrialReview): string => `${sites} ${play.end.responses.at(-1)?.status}`;
  const unfinished = isWrong(last) || play.open.length > 0 ? endOf(last) : undefined;
  let review = last;
  for (const ms of agesMsOf(play)) {
    const isKnownEnd = review.level === "right" || (!play.end.isSecondPlay && ending.isKnown(review));
    if (isKnownEnd) break;
    if (ms <= (play.end.agedMs ?? 0)) continue;
    review = await ageTo(ms, ending, retries);
    if (!isWrong(review)) break;
  }
  play.isChangedByAge = unfinished !== undefined && unfinished !== endOf(review);
  return review;
}

/** Elapsed time can help only after a fault or when work is missing. Otherwise it could hide a duplicate by expiring it. */
function mayAgeHelp(play: Play, review: TrialReview): boolean {
  const { kind } = play.trial.plan;
  if (review.isFinal) return false;
  const lacksWork = isWrong(review) && !review.hasSurplus;
  return recoversFromFault(play) || (lacksWork && kind !== "variation" && !mayBeRightlyRefused(play, review));
}

/**
 * Whether a baseline that has not run yet may explain a refusal, as when the other request wins the last seat.
 * Time would free that seat for the loser. If no baseline explains the refusal, time passes in the confirmation run.
 */
function mayBeRightlyRefused({ open, end, setting, trial }: Play, { sequences }: TrialReview): boolean {
  const known = setting.baselines.trials.flatMap(({ story, sent }) => (story === trial.plan.story ? String(sent) : []));
  return open.length > 0 && !end.isSecondPlay && sequences.some((one) => !known.includes(String(one)));
}

/** Whether anything would react to backdated timestamps: a poll, a timed job, a client retry, or a job queue. */
async function isAgeNoticed({ play, scheduled }: Ending, retries: Retries): Promise<boolean> {
  const { polls, jobs } = play.target;
  const hasPoll = polls.size > 0 || jobsOnRowsOf(play).length > 0 || unobservedPollMsOf(play) > 0;
  const hasRetry = play.open.length > 0 || scheduled !== undefined || retries.isRepeatBlocked;
  return hasPoll || hasRetry || jobs.areOpen();
}

/** The times to simulate, in order: a typical lease, and then the client's retry window or the longest delay of a job. */
function agesMsOf(play: Play): readonly number[] {
  const patienceMs = patienceMsOf(play);
  return [Math.min(AGES_MS.lease, patienceMs), play.open.length > 0 ? patienceMs : AGES_MS.job];
}

async function ageTo(ms: number, ending: Ending, retries: Retries): Promise<TrialReview> {
  const { play } = ending;
  play.hasAgedSuccess ||= ms > AGES_MS.lease && play.open.length === 0;
  await play.ageTo(ms);
  // The lock on the idempotency key that blocked the final retry may have expired now.
  if (retries.isRepeatBlocked) retries.allowRepeatAgain();
  let review = await settledReview(ending, unobservedPollMsOf(play));
  if (retries.isRepeatBlocked && !isWrong(review)) review = await retries.finalRepeat(review);
  return needsRetry(review) ? retries.again(review) : review;
}

/** The real time to wait for a poll of SQLite, whose statements pass no proxy and cannot be observed. */
function unobservedPollMsOf({ end, trial, setting }: Play): number {
  const isPatient = end.isSecondPlay && trial.plan.kind === "fault";
  return isPatient && setting.service.running.controls.sqlite ? POLL_MS_MAX : 0;
}
