/**
 * Finishes a trial: clients retry, timers fire, and leases expire.
 * A trial that matches a baseline waits only for the retries that the service may have scheduled.
 */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import { endAbandonedJobs } from "./abandoned-jobs.ts";
import { ageStoredTimes } from "./ageing.ts";
import type { Ending } from "./ending.ts";
import { awaitLateRetries, awaitRepair } from "./late-retries.ts";
import { fireDueTimers, runRacedJobsAgain } from "./next-runs.ts";
import { Retries } from "./retrying.ts";
import { waitForLateWrite, waitInRealTime } from "./waiting.ts";

export async function playToTheEnd(ending: Ending): Promise<TrialReview> {
  const retries = new Retries(ending);
  const retried = await runRacedJobsAgain(ending, await awaitRepair(ending, retries, await retries.atOnce()));
  const waited = await waitInRealTime(ending, retries, retried);
  const aged = await fireDueTimers(ending, retries, await ageStoredTimes(ending, retries, waited));
  const ended = await endAbandonedJobs(ending, aged);
  const repeated = ended.level === "failure" ? ended : await retries.finalRepeat(ended);
  return waitForLateWrite(ending, await awaitLateRetries(ending, repeated));
}
