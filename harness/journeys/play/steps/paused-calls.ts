/** The calls that the owner of a lease has yet to make when a trial pauses it. */
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { isSamePoint } from "../gate/point-names.ts";

/** Returns the routes of the dependency calls that follow each pause. `points` are the steps of a baseline run. */
export function callsAfterPauses({ steps }: TrialPlan, points: readonly ObservedStep[]): readonly string[] {
  return steps.flatMap((step) => {
    if (step.do !== "overtake" || step.pauseMs === undefined) return [];
    // No baseline shows the steps of a recovery, which may make any call of the request.
    if (step.failsFirstAt) return points.flatMap(({ at }) => (at.kind === "call" ? at.place : []));
    const held = points.findIndex(({ at }) => isSamePoint(at, step.at));
    const rest = held === -1 ? [] : points.slice(held + Number(step.isAfter === true));
    return rest.flatMap(({ at }) => (at.kind === "call" && at.isLate === step.at.isLate ? at.place : []));
  });
}
