/** Lets a phase use the work of earlier runs. Without `--resume`, there is none. */

import { onceFor } from "../../../core/once-for.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import type { RouteRun } from "../../play/route-run.ts";

interface EarlierWork {
  /** What earlier runs have recorded about the route. */
  groups: readonly RouteGroup[];
  milestones?: { playCandidate<Result>(plan: TrialPlan, work: () => Promise<Result>): Promise<Result> };
}

export const earlierWorkOn = onceFor((_: RouteRun): EarlierWork => ({ groups: [] }));

/**
 * Runs `work` for one candidate, unless an earlier run has saved its result. That result must be plain data without
 * secrets. A resumed run repeats all other work of an unfinished phase, except for its finished parts.
 */
export function unlessPlayed<Result>(run: RouteRun, plan: TrialPlan, work: () => Promise<Result>): Promise<Result> {
  return earlierWorkOn(run).milestones?.playCandidate(plan, work) ?? work();
}
