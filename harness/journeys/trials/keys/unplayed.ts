/** Records why a candidate gets no trial. */

import type { CandidateRule } from "../../../model/run/candidates.ts";
import type { SituationId } from "../../../model/run/scorecard.ts";
import type { JourneyRoute } from "../journey-route.ts";

/** Why a candidate gets no trial: a rule that makes it unnecessary, or a message that says why it stays untested. */
export type Unplayed = CandidateRule | string;

export function noteUnplayed({ run }: JourneyRoute, situation: SituationId, id: string, why: Unplayed): void {
  if (typeof why === "string") run.candidates.leaveOpen({ situation, id }, why);
  else run.candidates.settle({ situation, id }, why);
}

/** Records the items that a rule makes unnecessary, and returns the remaining items to play. */
export function unsettled<Item extends { readonly rule: CandidateRule | undefined }>(
  route: JourneyRoute,
  items: readonly Item[],
  bound: Parameters<typeof route.run.candidates.cut<Item>>[1],
): readonly Item[] {
  for (const item of items) if (item.rule) noteUnplayed(route, bound.situation, bound.idOf(item), item.rule);
  return route.run.candidates.cut(
    items.filter(({ rule }) => rule === undefined),
    bound,
  );
}
