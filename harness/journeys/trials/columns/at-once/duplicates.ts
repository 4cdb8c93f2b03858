/** Sends a duplicate while the request or its job is running. */

import { type PlannedTrial, toPlay } from "../../../plans/planned-trial.ts";
import { burstTrials, type Handler, heldTrials } from "../../../plans/route-plans.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import type { Extent, JourneyRoute } from "../../journey-route.ts";
import { handlerOf, tryAll, tryHolds, withoutTriedJobs } from "../try-plans.ts";
import { jobRaces, likeliestHold } from "./candidates.ts";

/**
 * The number of bursts of concurrent duplicates with `--quick`, if each burst is costly, as when it needs a restart.
 */
const BURSTS_WITH_RESTARTS = 2;
/**
 * A run begins with a first round that plays a few trials of each route. If a route has more than this many race trials
 * in that round, the trial that is most likely to fail runs first. Otherwise they run in their usual order.
 */
const IN_ORDER_MAX = 2;

export async function tryDuplicates({ run, target }: JourneyRoute, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  // First race the background job against a second worker, without a duplicate request.
  // Otherwise a race between two workers would be blamed on the duplicate.
  const ofJob = target.polls.size > 0 ? withoutTriedJobs(jobRaces(handler, extent.isQuick), extent) : [];
  const all = withoutTriedJobs(heldTrials(handler, handler, extent.isQuick), extent);
  const holds = extent.opening ? upToLikeliest(run, all, handler) : all;
  if (extent.opening && (await passesLast(run, toPlay([...ofJob, ...holds])))) return;
  await tryAll(run, ofJob);
  await tryHolds(run, holds, handler, extent);
}

function upToLikeliest(run: RouteRun, plans: readonly PlannedTrial[], handler: Handler): readonly PlannedTrial[] {
  const likeliest = likeliestHold(plans, handler, run.records);
  return likeliest ? plans.slice(0, plans.indexOf(likeliest) + 1) : [];
}

/**
 * Plays only the last trial, which is the most likely to fail. Returns true if it passed, and false at once if the list
 * is short. After false, the caller plays all trials in order, because the earliest pause that fails shows best where
 * the defect is.
 */
async function passesLast(run: RouteRun, plans: readonly PlannedTrial[]): Promise<boolean> {
  const last = plans.at(-1);
  return last !== undefined && plans.length > IN_ORDER_MAX && run.tryUnlessWrong(last);
}

export async function tryBursts({ run, plays }: JourneyRoute, { isQuick }: Pick<Extent, "isQuick">): Promise<void> {
  if (run.hasFailed("duplicate-race")) return;
  const bursts = burstTrials(await handlerOf(run, run.name));
  const isShort = isQuick && (plays.isCostly || plays.restoring.restarts);
  await tryAll(run, isShort ? bursts.slice(0, BURSTS_WITH_RESTARTS) : bursts);
}
