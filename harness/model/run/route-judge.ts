/** The questions that `journeys/play/` may ask the judge during a run. */

import type { TrialReview } from "./route-facts.ts";
import type { RouteGroup, RouteTrial } from "./route-group.ts";
import type { StateChange } from "./state-changes.ts";

export interface RouteJudge {
  /** Is the trial right so far, and is it worth a second play? */
  review(group: RouteGroup, trial: RouteTrial): TrialReview;
  /** `twice`: the clean play of the request and its repeat. Has it done the work a second time? */
  runsAgain(group: RouteGroup, twice: RouteTrial): boolean;
  /** `play`: a clean one of a changed request. Has it another effect than the recorded request? */
  hasOtherEffect(group: RouteGroup, play: RouteTrial): boolean;
  /** The places that the request writes, and that are logs, caches, or records of keys. */
  recordsOf(group: RouteGroup): readonly string[];
  /** What a repeat does again, if the judge will ask whether that is meant. */
  questionedChange(group: RouteGroup): StateChange | undefined;
}
