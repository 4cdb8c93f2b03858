/** Records why a candidate (a trial that the scorecard needs) is not played. */

import type { CandidateRule } from "../../../model/run/candidates.ts";
import type { SituationId } from "../../../model/run/scorecard.ts";
import type { JourneyRoute } from "../journey-route.ts";

/** Why a trial is not played: a rule that makes it unnecessary, or a message that says why it stays untested. */
export type Unplayed = CandidateRule | string;

export function noteUnplayed({ run }: JourneyRoute, situation: SituationId, id: string, why: Unplayed): void {
  if (typeof why === "string") run.candidates.leaveOpen({ situation, id }, why);
  else run.candidates.settle({ situation, id }, why);
}

/**
 * Returns the items that need a trial, up to the limit in `bound`. An item with a `rule` needs none, so this function
 * only notes that rule as the reason for skipping the item.
 */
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
