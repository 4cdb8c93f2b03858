/** The questions that the runner may ask the judge about the trials on a checkpoint. */
import type { RestoredGroup, RestoredTrial } from "./related.ts";
import type { TrialReview } from "./route-facts.ts";
import type { StateChange } from "./state-changes.ts";

export interface RouteJudge {
  /** Is the trial right so far, and is it worth a second play? */
  review(group: RestoredGroup, trial: RestoredTrial): TrialReview;
  /** `twice`: the clean play of the request and its repeat. Has it done the work a second time? */
  runsAgain(group: RestoredGroup, twice: RestoredTrial): boolean;
  /** `play`: a clean one of a changed request. Has it another effect than the recorded request? */
  hasOtherEffect(group: RestoredGroup, play: RestoredTrial): boolean;
  /** The places that the request writes, and that are logs, caches, or records of keys. */
  recordsOf(group: RestoredGroup): readonly string[];
  /** What a repeat does again, if the judge will ask whether that is meant. */
  questionedChange(group: RestoredGroup): StateChange | undefined;
}
