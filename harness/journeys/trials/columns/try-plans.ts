/** Plays a list of planned trials. */

import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { type PlannedTrial, toPlay } from "../../plans/planned-trial.ts";
import type { Handler } from "../../plans/route-plans.ts";
import type { Start } from "../../play/clean/clean-plays.ts";
import type { RouteRun } from "../../play/route-run.ts";
import type { Extent } from "../journey-route.ts";
import { tryThirdCopy } from "./at-once/third-copy.ts";

export async function handlerOf({ plays }: RouteRun, member: string, start: Start = {}): Promise<Handler> {
  return { member, points: (await plays.of([member], start)).points };
}

/** Announces the candidates, records those that a rule settles, and returns those to play. */
export function listed(run: RouteRun, plans: readonly PlannedTrial[]): readonly TrialPlan[] {
  for (const plan of plans)
    if (plan.settledBy) run.candidates.settle(run.candidateOf(plan), plan.settledBy);
    else run.candidates.list(run.candidateOf(plan));
  return toPlay(plans);
}

export async function tryAll(run: RouteRun, plans: readonly PlannedTrial[]): Promise<void> {
  for (const plan of listed(run, plans)) await run.try(plan);
}

/**
 * Runs trials that pause a request at a breakpoint.
 * Once the other request blocks on a lock, `--quick` skips the breakpoints up to the commit, where it would block too.
 */
export async function tryHolds(run: RouteRun, plans: readonly TrialPlan[], { points }: Handler, { isQuick }: Extent) {
  let lockedUntil = -1;
  for (const plan of plans) {
    const [step] = plan.steps;
    const index = step?.do === "overtake" && !step.isAfter ? points.findIndex(({ at }) => at === step.at) : Infinity;
    if (index <= lockedUntil) continue;
    const played = await run.try(plan);
    if (played) await tryThirdCopy(run, played, points, isQuick);
    if (isQuick && played?.play.wasBlocked)
      lockedUntil = points.findIndex(({ at }, later) => later >= index && at.kind === "commit");
  }
}
