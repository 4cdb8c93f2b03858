/** Derives the lists of a route's cells from its baseline. */

import { isPage } from "../../record/journey-requests.ts";
import { PHASES } from "../columns/list.ts";
import type { BaselineFacts, ListedPhase } from "../columns/listed-phase.ts";
import { hasOwnKey, type JourneyRoute } from "../journey-route.ts";
import type { Agenda } from "./agenda.ts";
import { isPhaseChosen } from "./chosen-phases.ts";
import { urgencyOf } from "./route-order.ts";
import { haveSameJob, learnJob } from "./shared-jobs.ts";

/** The time of a restore, and of the readings of the stores. */
const AROUND_REQUEST_MS = 60;
/** The size of a phase that waits for the other routes. */
const UNKNOWN_SIZE = 4;

export interface Listing {
  readonly agenda: Agenda;
  /** The routes of the first environment that get all their trials. */
  readonly routes: ReadonlyMap<string, JourneyRoute>;
  /** The same routes, plus those of the other worker processes. */
  readonly ofWholeRun: readonly JourneyRoute[];
}

export async function deriveList({ agenda, routes }: Listing, route: JourneyRoute, isQuick: boolean): Promise<void> {
  const { request, run, all, baselines, plays, requests } = route;
  const list = agenda.listOf(run.name);
  const { points } = await baselines.of([run.name]);
  const hasJob = points.some(({ at }) => at.isLate);
  const restartMs = plays.restoring.restarts ? agenda.costs.restartMs : 0;
  list.baselineMs = AROUND_REQUEST_MS + (await baselines.of([run.name, run.name])).tookMs / 2 + restartMs;
  const urgency = urgencyOf(request, all);
  list.weight = Math.max(list.weight, 1 + urgency);
  list.isLast = urgency < 0 || isPage(request) || run.writesOnlyRecords;
  const first = earlierRoutes(route, [...routes.values()]).find((one) => one.request.route === request.route);
  if (first) list.first = agenda.listOf(first.name);
  if (isQuick && hasJob && list.isSelected && gets(route, {}, isQuick))
    for (const one of [...earlierRoutes(route, [...routes.values()]).filter(mayOwnJob), route]) await learnJob(one.run);
  const owner = isQuick && hasJob ? await jobOwnerOf(route, [...routes.values()]) : undefined;
  const own = points.filter(({ at }) => !owner || !at.isLate);
  const baseline: BaselineFacts = {
    route,
    isQuick,
    handler: { member: run.name, points: own },
    isOnce: request.onceBy !== undefined || requests.named(run.name).onceBy !== undefined,
    hasKey: hasOwnKey(route),
    calls: own.filter(({ at }) => at.kind === "call").length,
  };
  // Whether all phases run on this route. Compute this once, because `gets` judges the route's trials, which is slow.
  const getsAll = gets(route, {}, isQuick);
  const sizeOf = (phase: ListedPhase): number => {
    if (!isPhaseChosen(phase, agenda.choice) || !(getsAll || gets(route, phase, isQuick))) return 0;
    return phase.needsAllRoutes && !agenda.isSurveyed ? UNKNOWN_SIZE : phase.size(baseline);
  };
  if (list.sizes.size === 0 && !isPage(request))
    for (const phase of PHASES)
      if (phase.hasOpening?.(baseline) && sizeOf(phase) > 0 && !list.openedEarlier.includes(phase.title))
        list.openings.add(phase);
  for (const phase of PHASES) list.sizes.set(phase, sizeOf(phase));
}

/** Whether the route gets the phase at all. */
export function gets(
  route: JourneyRoute,
  phase: Pick<ListedPhase, "isBasic" | "isBasicFor">,
  isQuick: boolean,
): boolean {
  const { run, plays } = route;
  return phase.isBasic || !isQuick || !(run.writesOnlyRecords || plays.isCostly) || Boolean(phase.isBasicFor?.(route));
}

/** Finds the earlier route that starts the same job, and on which `--quick` tests it. */
export async function jobOwnerOf(route: JourneyRoute, all: readonly JourneyRoute[]): Promise<JourneyRoute | undefined> {
  const own = all.find(({ run }) => run.name === route.run.name);
  return own && earlierRoutes(own, all).find((one) => haveSameJob(own.run, one.run) && mayOwnJob(one));
}

function earlierRoutes(route: JourneyRoute, all: readonly JourneyRoute[]): readonly JourneyRoute[] {
  return all.slice(0, Math.max(0, all.indexOf(route)));
}

/**
 * Whether this route may test a shared background job on behalf of the other routes that start the job. A route that
 * has failed its repeat trial may not, because that failure could hide the job's failures.
 */
function mayOwnJob(route: JourneyRoute): boolean {
  return !route.run.facts.notTested && !route.run.hasFailed("repeat") && gets(route, {}, true);
}
