/** Records why a candidate gets no trial. */

import type { CandidateRule } from "../../../model/run/candidates.ts";
import type { SituationId } from "../../../model/run/scorecard.ts";
import type { JourneyRoute } from "../journey-route.ts";

/** A rule settles a candidate. A text says why it stays open. */
export type Unplayed = CandidateRule | string;

export function noteUnplayed({ run }: JourneyRoute, situation: SituationId, id: string, why: Unplayed): void {
  if (typeof why === "string") run.candidates.leaveOpen({ situation, id }, why);
  else run.candidates.settle({ situation, id }, why);
}
