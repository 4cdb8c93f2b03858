/** A group, after the first requests that are not judged. */
import type { GroupPlan } from "../../../plan/trials/trial-steps.ts";
import type { Lateness } from "./late-work.ts";
import type { ObjectRunner } from "./object-runner.ts";

export interface Course {
  readonly runner: ObjectRunner;
  readonly plan: GroupPlan;
  /** In sentences. */
  readonly omitted: readonly string[];
  /** Work has come after the responses. Resolves to the course with pauses, or to this one if its trials hold. */
  slowedBy(late: Lateness): Promise<Course>;
}
