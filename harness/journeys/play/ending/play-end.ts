/**
 * Brings a play to its end: clients retry, timers fire, and leases run out. Each step returns at once if the play already
 * equals a clean sequence, so only one that looks wrong costs a wait.
 */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import { ageStoredTimes } from "./ageing.ts";
import type { Ending } from "./ending.ts";
import { Retries } from "./retrying.ts";
import { waitForLateWrite, waitInRealTime } from "./waiting.ts";

export async function playToTheEnd(ending: Ending): Promise<TrialReview> {
  const retries = new Retries(ending);
  const retried = await retries.atOnce();
  const waited = await waitInRealTime(ending, retries, retried);
  const aged = await ageStoredTimes(ending, retries, waited);
  return waitForLateWrite(ending, aged.level === "failure" ? aged : await retries.finalRepeat(aged));
}
