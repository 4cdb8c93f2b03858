/** Lists the trials of a route under the names that known-failures files use. */

import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { RESPONSE } from "../../model/run/wrong-place.ts";
import type { ReportedRoute, ReportedTrial } from "../../report/reported-route.ts";
import type { Assessment } from "../judge/assessment.ts";
import { assessmentsOf } from "../judge/counted-trials.ts";
import { writesOnce } from "../judge/right-ends.ts";
import { undecidedIn } from "../judge/scorecard.ts";
import { wrongColumnsOf, wrongPlacesOf } from "../judge/wrong-places.ts";

export function reportedTrialsOf(group: RouteGroup): ReportedTrial[] {
  return [...assessmentsOf(group)].flatMap(
    ([trial, assessment]) =>
      (trial.end.isUnconfirmed ? wrongTrialOf(group, trial, assessment) : trial.end.identity) ?? [],
  );
}

/** Lists everything that is undecided on the route, with its trial if a known failure could explain it. */
export function doubtsOf(group: RouteGroup): NonNullable<ReportedRoute["doubts"]> {
  return undecidedIn(group).map(({ reason = "", played, missed, isRateLimited }) => {
    const assessment = played && assessmentsOf(group).get(played);
    const seen = played && assessment && wrongTrialOf(group, played, assessment);
    const trial = seen?.wrong ? seen : missed;
    return { reason, ...(trial && { trial }), ...(isRateLimited && { isRateLimited }) };
  });
}

/** Lists the tables and kinds of keys that any run of the route has changed. */
export function tablesWrittenBy({ trials }: RouteGroup): string[] {
  const changes = trials.flatMap(({ end }) => end.changes).filter(({ kind }) => kind !== "call");
  return [...new Set(changes.map(({ place }) => place))].sort();
}

/** Returns the trial's stable name and what it got wrong. Undefined if the name was not recorded. */
export function wrongTrialOf(group: RouteGroup, trial: RouteTrial, assessment: Assessment): ReportedTrial | undefined {
  const { identity, circumstance } = trial.end;
  const wrong = wrongPlacesOf(assessment);
  if (identity === undefined || wrong.length === 0) return identity;
  // Uncontrolled concurrent requests interleave differently each time,
  // so the same defect may hit any of their tables in the next run.
  const written = [...writesOnce(group), ...assessment.clean.end.changes].map(({ place }) => place);
  return {
    ...identity,
    wrong,
    columns: wrongColumnsOf(assessment),
    ...(circumstance !== undefined && { circumstance }),
    ...(trial.kind === "at-once" && { mayVary: [...new Set(written)].sort().concat(RESPONSE) }),
  };
}
