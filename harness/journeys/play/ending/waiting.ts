/**
 * Waits in real time for in-memory timers of the service.
 * Waiting is slow, so it happens only when a failure is being confirmed.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { TrialReview } from "../../../model/run/route-facts.ts";
import { comesBackMsOf, type Ending, isDisturbed, isWrong, REAL_WAIT_MS } from "./ending.ts";
import type { Retries } from "./retrying.ts";
import { settledReview } from "./settling.ts";

export async function waitInRealTime(ending: Ending, retries: Retries, last: TrialReview): Promise<TrialReview> {
  const { play } = ending;
  if (last.isFinal || !play.end.isSecondPlay || !isWrong(last)) return last;
  const realMs = REAL_WAIT_MS[isDisturbed(play) || play.end.brokenRules ? "afterFault" : "afterRace"];
  return retries.again(await settledReview(ending, Math.max(realMs, comesBackMsOf(play))));
}

/** Waits for `plan.waitsMs`, which is set on a trial that has caused a delayed write, and then judges the trial again. */
export async function waitForLateWrite(ending: Ending, last: TrialReview): Promise<TrialReview> {
  const { trial, setting } = ending.play;
  if (trial.plan.waitsMs === undefined) return last;
  await sleep(trial.plan.waitsMs, undefined, { signal: setting.service.signal });
  return settledReview(ending);
}
