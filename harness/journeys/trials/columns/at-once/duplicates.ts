/** Sends a duplicate while the request or its job is running. */

import { burstTrials, heldTrials } from "../../../plans/route-plans.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { Extent } from "../../journey-route.ts";
import { withoutTriedJobs } from "../../schedule/shared-jobs.ts";
import { handlerOf, tryAll, tryHolds } from "../try-plans.ts";
import { jobRaces } from "./candidates.ts";

/** The rounds of concurrent duplicates under `--quick`, for a route that needs a service restart before each round. */
const BURSTS_WITH_RESTARTS = 2;

export async function tryDuplicates(run: RouteRun, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  // Test the job against itself first. Otherwise a race between two workers would be blamed on the duplicate request.
  const ofJob = run.plays.target.polls.size > 0 ? withoutTriedJobs(jobRaces(handler, extent.isQuick), extent) : [];
  await tryAll(run, ofJob);
  await tryHolds(run, withoutTriedJobs(heldTrials(handler, handler, extent.isQuick), extent), handler, extent);
}

export async function tryBursts(run: RouteRun, { isQuick }: Pick<Extent, "isQuick">): Promise<void> {
  if (run.hasFailed("duplicate-race")) return;
  const bursts = burstTrials(await handlerOf(run, run.name));
  const { isCostly, restoring } = run.plays;
  await tryAll(run, isQuick && (isCostly || restoring.restarts) ? bursts.slice(0, BURSTS_WITH_RESTARTS) : bursts);
}
