/** Decides which of the routes that start one job test it. */

import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { isInJob } from "../../play/findings.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { handlerOf } from "../columns/try-plans.ts";
import type { Extent } from "../journey-route.ts";

/** Returns a signature of the request's background job, which is equal for requests that start the same job. */
export async function jobOf(run: RouteRun): Promise<string> {
  const { points } = await handlerOf(run, run.name);
  return JSON.stringify(points.flatMap(({ at }) => (at.isLate ? at.statement?.name : [])));
}

export function withoutTriedJobs(plans: readonly TrialPlan[], { triesJob }: Extent): readonly TrialPlan[] {
  return plans.filter((plan) => triesJob || !isInJob(plan));
}
