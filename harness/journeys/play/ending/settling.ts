/** Lets the service finish its background work, and then judges the trial. */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import { until } from "../../../service/until.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { comesBackMsOf, type Ending } from "./ending.ts";

/** The longest polling interval that is awaited when a failure is being confirmed. */
export const PATIENT_POLL_MS_MAX = 15_000;
const LOOK_EVERY_MS = 15;

/** Waits until the state is correct, or until every poll has run after the last write and `leastMs` have passed. */
export async function settledReview({ play, review }: Ending, leastMs = 0): Promise<TrialReview> {
  const { target, learnt } = play.setting;
  const pollMs = play.end.isSecondPlay ? Math.max(PATIENT_POLL_MS_MAX, comesBackMsOf(play)) : POLL_MS_MAX;
  const from = performance.now();
  await target.waits.drain(learnt.quietMs, play.end.isInJob || play.trial.plan.kind === "fault");
  const { jobClock, polls } = target;
  const isHeldByAge = jobClock.held !== undefined && play.base.waitingJobs === undefined;
  const awaitsTimer = (): boolean =>
    (play.end.isSecondPlay && comesBackMsOf(play) > 0) || (polls.isAnyDue(pollMs) && !polls.isAnyDue(POLL_MS_MAX));
  let last: TrialReview | undefined;
  const isOver = async (): Promise<boolean> => {
    if (!target.waits.isSettled(learnt.quietMs)) return false;
    const isSettled = performance.now() - from >= leastMs && target.waits.isSettled(learnt.quietMs, pollMs);
    await play.look();
    last = review();
    if (isSettled || last.level === "right") return true;
    // Backdating has paused the timers. Release them if a slow poll or `work.comesBackMs` needs them to run.
    if (isHeldByAge && awaitsTimer()) jobClock.hold(undefined);
    return false;
  };
  const isInTime = await until(isOver, leastMs + 3 * (learnt.quietMs + pollMs), LOOK_EVERY_MS);
  if (isHeldByAge && jobClock.held === undefined) {
    await jobClock.holdTimers();
    await target.waits.settle(learnt.quietMs);
  } else if (isInTime && last) return last;
  await play.look();
  return review();
}
