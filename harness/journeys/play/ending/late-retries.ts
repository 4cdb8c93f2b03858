/** Lets the retries that the service has scheduled happen within their trial, even if its state is already right. */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import { until } from "../../../service/until.ts";
import { LATE_WRITE_MS } from "../background/stray-writes.ts";
import { REACTION_MS, REAL_MS } from "../service/scheduled-work.ts";
import { comesBackMsOf, type Ending, isWrong } from "./ending.ts";
import { retryWaitMs } from "./failed-call.ts";
import type { Retries } from "./retrying.ts";
import { settledReview } from "./settling.ts";

const LOOK_EVERY_MS = 25;

/** The service's own retry may repair a wrong state. It must come before the time that a trial simulates. */
export async function awaitRepair(ending: Ending, retries: Retries, last: TrialReview): Promise<TrialReview> {
  if (!isWrong(last) || last.isFinal) return last;
  const hasRun = (await runTimers(ending)).hasRun || (await awaitUnannouncedRetry(ending, last));
  return hasRun ? retries.again(await settledReview(ending)) : last;
}

/** The last step of a trial. It reports a timer that stays set. */
export async function awaitLateRetries(ending: Ending, last: TrialReview): Promise<TrialReview> {
  const { hasRun, left } = await runTimers(ending);
  const hasRetried = await awaitUnannouncedRetry(ending, last);
  if (left) ending.notePendingTimer(left);
  return hasRun || hasRetried || (await awaitUnseenWrite(ending, last)) ? settledReview(ending) : last;
}

/** A confirmation run that looks right has time for the retry of a statement, whose timer the service may not show. */
async function awaitUnseenWrite({ play: { target, end, trial } }: Ending, last: TrialReview): Promise<boolean> {
  const mayWrite = end.isSecondPlay && trial.plan.kind === "fault" && !isWrong(last) && !target.scheduled.failedCall;
  if (!mayWrite || (await target.scheduled.pending())) return false;
  await target.waits.pass(LATE_WRITE_MS);
  return true;
}

async function runTimers({ play: { target, end, trial } }: Ending) {
  const { failedCall } = target.scheduled;
  // No response shows when background work has seen its error, and has set its timer.
  if (failedCall || (end.isInJob && trial.plan.kind === "fault")) await target.waits.settle(REACTION_MS);
  // A timer that fires early overtakes leases and polls, which could hide the duplicate after a lost reply.
  return target.scheduled.finish(REAL_MS[end.isSecondPlay || failedCall?.isReplyLost ? "patient" : "usual"]);
}

/** Waits in real time after a failed call. Returns whether the service has repeated that call meanwhile. */
async function awaitUnannouncedRetry(ending: Ending, last: TrialReview): Promise<boolean> {
  const { play } = ending;
  const { gate, scheduled, service, waits } = play.target;
  const call = scheduled.failedCall;
  if (call === undefined) return false;
  const timers = await scheduled.pending();
  const waitMs = (): number =>
    retryWaitMs(call, { observed: gate.observed, timers, comesBackMs: comesBackMsOf(play), isWrong: isWrong(last) });
  if (waitMs() === 0) return false;
  const isOver = (): boolean => service.signal.aborted || waitMs() === 0;
  const hasRetried = await until(isOver, call.at + waitMs() - performance.now(), LOOK_EVERY_MS);
  if (hasRetried) await waits.settle(REACTION_MS);
  else if (timers === undefined && call.isReplyLost) ending.noteUnseenTimers(waitMs());
  return hasRetried;
}
