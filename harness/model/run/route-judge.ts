/** The part of the judge that `journeys/play/` may call during a run. */

import type { EffectPattern } from "./effect-bound.ts";
import type { TrialReview } from "./route-facts.ts";
import type { RouteGroup, RouteTrial } from "./route-group.ts";
import type { StateChange } from "./state-changes.ts";

export interface RouteJudge {
  /** Judges a trial in its current state, so that the runner can decide whether to wait or rerun it. */
  review(group: RouteGroup, trial: RouteTrial): TrialReview;
  /** Whether a duplicate did the work again. `twice` is the baseline that sends the request two times. */
  runsAgain(group: RouteGroup, twice: RouteTrial): boolean;
  /** Whether a modified request, whose baseline is `play`, has another effect than the recorded request. */
  hasOtherEffect(group: RouteGroup, play: RouteTrial): boolean;
  /** The logs, caches, and tables of idempotency keys that the request writes. */
  recordsOf(group: RouteGroup): readonly string[];
  /** Those tables, and the ones that even a replay writes. An id in them names no effect. */
  sideTablesOf(group: RouteGroup): readonly string[];
  /** The change that a duplicate makes again, if the report will ask the user whether that is intended. */
  questionedChange(group: RouteGroup): StateChange | undefined;
  /**
   * Whether a repeated request takes effect again although the first one has set a status, such as `paid`. That is
   * likely a defect.
   */
  ignoresMark(group: RouteGroup): boolean;
  /** The calls and the booked amounts among these changes, the most harmful first. */
  bookingsIn(group: RouteGroup, changes: readonly StateChange[]): readonly EffectPattern[];
}
