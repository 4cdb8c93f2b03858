/** Waits in real time, for timers in the memory of the service. That is slow, so only a second play does it. */
import { setTimeout as sleep } from "node:timers/promises";
import type { TrialReview } from "../../../model/run/route-facts.ts";
import { comesBackMsOf, type Ending, isDisturbed, isWrong } from "./ending.ts";
import type { Retries } from "./retrying.ts";
import { settledReview } from "./settling.ts";

const REAL_WAIT_MS = { afterFault: 2_500, afterRace: 400 };

export async function waitInRealTime(ending: Ending, retries: Retries, last: TrialReview): Promise<TrialReview> {
  const { play } = ending;
  if (last.isFinal || !play.end.isSecondPlay || !isWrong(last)) return last;
  const realMs = REAL_WAIT_MS[isDisturbed(play) ? "afterFault" : "afterRace"];
  return retries.again(await settledReview(ending, Math.max(realMs, comesBackMsOf(play))));
}

/** For a trial to which a late write was traced. */
export async function waitForLateWrite(ending: Ending, last: TrialReview): Promise<TrialReview> {
  const { trial, setting } = ending.play;
  if (trial.plan.waitsMs === undefined) return last;
  await sleep(trial.plan.waitsMs, undefined, { signal: setting.tools.stage.signal });
  return settledReview(ending);
}
