/** Finds out whether a used key is the cause of a server error, or the request itself. */

import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { withNewKey } from "../experiments/requests/variants.ts";
import { type JourneyRoute, join } from "../journey-route.ts";

/**
 * If the last request of a plan gets a server error, plays a baseline in which that request has a new key. The judge
 * reads that baseline, so call this before the trials. Returns the plans unchanged.
 */
export async function withErrorControls(
  route: JourneyRoute,
  plans: readonly TrialPlan[],
): Promise<readonly TrialPlan[]> {
  const { baselines, requests, request } = route;
  for (const plan of plans.filter(({ kind }) => kind === "variation")) {
    const sent = plan.steps.flatMap(membersIn);
    // Only a plan whose own sequence is one of its baselines shows the error without a further play.
    if (!plan.expects?.some((sequence) => String(sequence) === String(sent))) continue;
    const last = (await baselines.of(sent, plan)).trial.end.responses.at(-1);
    if (!last?.isPlainError) continue;
    const control = withNewKey({ ...request, ...requests.named(last.member) }, 1);
    await baselines.of(sent.with(-1, join(route, control)), plan);
  }
  return plans;
}
