/** Lists the trials of a route under the names that known-failures files use. */

import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { RESPONSE } from "../../model/run/wrong-place.ts";
import type { ReportedTrial } from "../../report/reported-route.ts";
import type { Assessment } from "../judge/assessment.ts";
import { writesOnce } from "../judge/right-ends.ts";
import { assessmentsOf } from "../judge/route-tallies.ts";
import { wrongPlacesOf } from "../judge/wrong-places.ts";

export function reportedTrialsOf(group: RouteGroup): ReportedTrial[] {
  return [...assessmentsOf(group)].flatMap(
    ([trial, assessment]) =>
      (trial.end.isUnconfirmed ? wrongTrialOf(group, trial, assessment) : trial.end.identity) ?? [],
  );
}

/** Returns the trial's stable name and what it got wrong. Undefined for old histories, which store no such name. */
export function wrongTrialOf(group: RouteGroup, trial: RouteTrial, assessment: Assessment): ReportedTrial | undefined {
  const { identity } = trial.end;
  const wrong = wrongPlacesOf(assessment);
  if (identity === undefined || wrong.length === 0) return identity;
  // Uncontrolled concurrent requests interleave differently each time,
  // so the same defect may hit any of their tables in the next run.
  const written = [...writesOnce(group), ...assessment.clean.end.changes].map(({ place }) => place);
  return {
    ...identity,
    wrong,
    ...(trial.kind === "at-once" && { mayVary: [...new Set(written)].sort().concat(RESPONSE) }),
  };
}
