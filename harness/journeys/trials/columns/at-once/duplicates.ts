/** Sends a duplicate while the request or its job is running. */

import type { StateChange } from "../../../../model/run/state-changes.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { type PlannedTrial, toPlay } from "../../../plans/planned-trial.ts";
import { burstTrials, type Handler, heldTrials } from "../../../plans/route-plans.ts";
import type { RouteRun } from "../../../play/route-run.ts";
import { earlierWorkOn } from "../../earlier-work.ts";
import type { Extent, JourneyRoute } from "../../journey-route.ts";
import { handlerOf, tryAll, tryHolds, withoutTriedJobs } from "../try-plans.ts";
import { jobRaces } from "./candidates.ts";
import { likeliestHolds } from "./likeliest-holds.ts";

/**
 * The number of bursts of concurrent duplicates with `--quick`, if each burst is costly, as when it needs a restart.
 */
const BURSTS_WITH_RESTARTS = 2;
/**
 * A run begins with a first round that plays a few trials of each route. If a route has more than this many race trials
 * in that round, the trial that is most likely to fail runs first. Otherwise they run in their usual order.
 */
const IN_ORDER_MAX = 2;
/** A check of a key and its work may take under a millisecond. Two copies then hardly ever meet there, and six often do. */
const CROWD_COPIES = 6;
const BY_CHANCE = "writes to SQLite or files cannot be paused, so the trials find a race there only by chance";
const NO_OVERLAP = "no write can be paused, and the duplicates of a burst never overlapped";

export async function tryDuplicates({ run, target }: JourneyRoute, extent: Extent): Promise<void> {
  const handler = await handlerOf(run, run.name);
  // First race the background job against a second worker, without a duplicate request.
  // Otherwise a race between two workers would be blamed on the duplicate.
  const ofJob = target.polls.size > 0 ? withoutTriedJobs(jobRaces(handler, extent.isQuick), extent) : [];
  const all = withoutTriedJobs(heldTrials(handler, handler, extent.isQuick), extent);
  const holds = extent.opening ? await openingOf(run, toPlay(ofJob), all, handler) : all;
  if (holds === undefined) return;
  await tryAll(run, ofJob);
  await tryHolds(run, holds, handler, extent);
}

/**
 * Plays the pauses that are most likely to fail, and returns undefined if they pass. Otherwise it returns all pauses up
 * to the failing one. The caller plays those in order, because the earliest failure locates the defect best.
 */
async function openingOf(run: RouteRun, ofJob: readonly TrialPlan[], all: readonly PlannedTrial[], handler: Handler) {
  const { name, records, setting } = run;
  const [once, twice] = [await setting.baselines.of([name]), await setting.baselines.of([name, name])];
  const evidence = { handler, records, twice: twice.points, changes: once.trial.end.changes };
  const likeliest = likeliestHolds(toPlay(all), evidence);
  const upTo = (plans: readonly TrialPlan[]) => all.slice(0, all.findLastIndex((one) => plans.includes(one)) + 1);
  if (ofJob.length + toPlay(upTo(likeliest)).length <= IN_ORDER_MAX) return upTo(likeliest);
  for (const [at, plan] of (likeliest.length > 0 ? likeliest : ofJob.slice(-1)).entries())
    if (!(await run.tryUnlessWrong(plan))) return upTo(likeliest.slice(at));
  return undefined;
}

export async function tryBursts(
  { run, plays, request }: JourneyRoute,
  { isQuick }: Pick<Extent, "isQuick">,
): Promise<void> {
  if (run.hasFailed("duplicate-race")) return;
  const handler = await handlerOf(run, run.name);
  const { changes } = (await run.setting.baselines.of([run.name])).trial.end;
  const bursts = burstsOf(handler, changes, request.onceBy !== undefined);
  const isShort = isQuick && (plays.isCostly || plays.restoring.restarts);
  await tryAll(run, isShort ? bursts.slice(-BURSTS_WITH_RESTARTS) : bursts);
  if (!racesByChance(handler, changes)) return;
  run.omitted.add(BY_CHANCE);
  if (!hasOverlappedDuplicates(run))
    run.candidates.leaveOpen({ situation: "at-once", id: "duplicates that overlap" }, NO_OVERLAP);
}

function hasOverlappedDuplicates(run: RouteRun): boolean {
  return [...earlierWorkOn(run).groups, run].some(({ trials }) =>
    trials.some(({ kind, end }) => kind === "at-once" && end.situation === "at-once" && end.hasOverlapped),
  );
}

/** The largest bursts come last. */
export function burstsOf(handler: Handler, changes: readonly StateChange[], isOnce: boolean): readonly TrialPlan[] {
  const duplicates = Array<string>(CROWD_COPIES - 1).fill(handler.member);
  const crowds = isOnce && racesByChance(handler, changes) ? burstTrials(handler, ...duplicates) : [];
  return [...burstTrials(handler), ...crowds];
}

/** Whether the request writes a store, although no proxy has seen a write. */
export function racesByChance({ points }: Handler, changes: readonly StateChange[]): boolean {
  return changes.some(({ kind }) => kind !== "call") && points.every(({ at }) => at.kind !== "write");
}
