/** Waits for the jobs in the queues of a known kind. Their workers can be silent for long, as while they start or fork. */
import { JOB_STATES, type JobState } from "../../model/run/store-state.ts";
import type { Checkpoint } from "./checkpoint.ts";
import { until } from "./until.ts";

/** Limit for a job without a fault. Its worker has no ready path, and may still be starting. */
const CLEAN_JOB_MS = 20_000;
const LOOK_EVERY_MS = 25;

/** Undefined: no store has a queue of a known kind. */
export function jobsIn({ states }: Checkpoint): JobState | undefined {
  return JOB_STATES.find((one) => states.some(({ jobs }) => jobs === one));
}

/** Resolves to false if a job is still due. */
export function untilJobsEnd(checkpoint: () => Promise<Checkpoint>, withinMs = CLEAN_JOB_MS): Promise<boolean> {
  return until(async () => jobsIn(await checkpoint()) !== "due", withinMs, LOOK_EVERY_MS);
}
