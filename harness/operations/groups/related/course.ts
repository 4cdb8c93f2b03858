/** The runner and the plan of a group, after its warm-up requests. */
import type { GroupPlan } from "../../../model/run/trial-steps.ts";
import type { Lateness } from "./late-work.ts";
import type { ObjectRunner } from "./object-runner.ts";

export interface Course {
  readonly runner: ObjectRunner;
  readonly plan: GroupPlan;
  /** Sentences that describe what is not tested. */
  readonly omitted: readonly string[];
  /**
   * Call this method when work has followed the responses. Resolves to a new course with pauses, or to this one if its
   * trials are still valid.
   */
  slowedBy(late: Lateness): Promise<Course>;
}
