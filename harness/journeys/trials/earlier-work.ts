/** Gives a phase (one kind of trial) the results that earlier runs have saved, if there are any. */

import { onceFor } from "../../core/once-for.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { RouteRun } from "../play/route-run.ts";

interface EarlierWork {
  /** What earlier runs have recorded about the route. */
  groups: readonly RouteGroup[];
  milestones?: { playCandidate<Result>(plan: TrialPlan, work: () => Promise<Result>): Promise<Result> };
}

export const earlierWorkOn = onceFor((_: RouteRun): EarlierWork => ({ groups: [] }));

/**
 * Runs `work`, which plays the trial `plan`. If an earlier run has saved the result of `work`, returns that instead.
 * The result must be plain data without secrets. A later run repeats all work of an unfinished phase, except for work
 * that is wrapped in this function and for the parts of the phase that were finished.
 */
export function unlessPlayed<Result>(run: RouteRun, plan: TrialPlan, work: () => Promise<Result>): Promise<Result> {
  return earlierWorkOn(run).milestones?.playCandidate(plan, work) ?? work();
}
