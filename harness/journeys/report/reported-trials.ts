/** The trials of a route, as known failures name them. */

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

/** Undefined: the history is of an earlier release. */
export function wrongTrialOf(group: RouteGroup, trial: RouteTrial, assessment: Assessment): ReportedTrial | undefined {
  const { identity } = trial.end;
  const wrong = wrongPlacesOf(assessment);
  if (identity === undefined || wrong.length === 0) return identity;
  // Nothing orders the statements of a burst, so each write of its requests may be doubled or lost the next time.
  const written = [...writesOnce(group), ...assessment.clean.end.changes].map(({ place }) => place);
  return {
    ...identity,
    wrong,
    ...(trial.kind === "at-once" && { mayVary: [...new Set(written)].sort().concat(RESPONSE) }),
  };
}
