/** Decides which of the routes that start one job test it. */

import { implied } from "../../../model/run/candidates.ts";
import { type PlannedTrial, settled } from "../../plans/planned-trial.ts";
import { isInJob } from "../../play/findings.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { handlerOf } from "../columns/try-plans.ts";
import type { Extent } from "../journey-route.ts";

/** Returns a signature of the request's background job, which is equal for requests that start the same job. */
export async function jobOf(run: RouteRun): Promise<string> {
  const { points } = await handlerOf(run, run.name);
  return JSON.stringify(points.flatMap(({ at }) => (at.isLate ? at.statement?.name : [])));
}

export const SHARED_JOB = implied("shared-job", "another route tests the same job with data of the same shape");

/** Settles the trials inside a job that another route tests. */
export function withoutTriedJobs(
  plans: readonly PlannedTrial[],
  { triesJob }: Pick<Extent, "triesJob">,
): readonly PlannedTrial[] {
  return plans.map((plan) => settled(plan, !triesJob && isInJob(plan) && SHARED_JOB));
}
