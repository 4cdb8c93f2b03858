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

/** Settles the items that have a rule, and returns those to play. */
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
