/** Rebuilds the requests of a saved trial that reuses an idempotency key. */

import { crossedIn } from "../../../model/run/key-use.ts";
import { formIn } from "../../../model/run/route-identity.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { crossingPayload, crossingRoute } from "../columns/payload/crossed-trials.ts";
import { differentOperationPlans } from "../columns/payload/different-operations.ts";
import { objectPlans } from "../columns/payload/object-plans.ts";
import { payloadPlans, usedKeyPlans } from "../columns/payload/payload-plans.ts";
import { otherFormPlans } from "../columns/retry/other-forms.ts";
import { otherUserPlans, secondCredentialPlans } from "../columns/user/user-plans.ts";
import { hasOwnKey, type JourneyRoute } from "../journey-route.ts";

/**
 * Prepares the replay of a saved trial that reuses an idempotency key. The saved trial holds only the names of its
 * requests and of its starting checkpoint. So this plans such trials again, until those requests and that checkpoint
 * exist in this run.
 */
export async function prepareKeyTrials(route: JourneyRoute, saved: TrialPlan): Promise<void> {
  const members = saved.steps.flatMap(membersIn);
  if (formIn({ sent: members })) for (const plan of [otherFormPlans, differentOperationPlans]) await plan(route);
  const planners = crossedIn(saved.kind, saved)
    ? [crossingPayload, crossingRoute, payloadPlans]
    : [usedKeyPlans, otherUserPlans, payloadPlans, objectPlans, secondCredentialPlans];
  for (const plan of hasOwnKey(route) ? planners : []) {
    const hasStart = saved.start !== undefined || route.checkpoints.has(saved.story);
    if (hasStart && members.every((member) => route.requests.has(member))) return;
    await plan(route);
  }
}
