/** The list entry for the invariant of journeys. It handles only a journey without routes: see `journeys/judge/`. */
import type { History } from "../../../model/run/history.ts";
import { type Invariant, JOURNEY_INVARIANT } from "../../../model/run/invariant.ts";
import { hasRoutes } from "../../../model/run/route-group.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const endsAsCleanSequence = {
  ...JOURNEY_INVARIANT,
  check(history: History) {
    if (hasRoutes(history)) throw new Error("the routes of a journey need `judgeRun`");
    return relatedVerdict(history, "journey");
  },
} as const satisfies Invariant;
