/** Makes the requests of a saved trial that reuses a key. */

import { formIn } from "../../../model/run/route-identity.ts";
import { differentOperationPlans } from "../columns/payload/different-operations.ts";
import { namesObject } from "../columns/payload/other-payloads.ts";
import { objectPlans, payloadPlans, usedKeyPlans } from "../columns/payload/payload-plans.ts";
import { otherFormPlans } from "../columns/retry/other-forms.ts";
import { otherUserPlans, secondCredentialPlans } from "../columns/user/user-plans.ts";
import { hasOwnKey, type JourneyRoute } from "../journey-route.ts";

/** Recreates the request variants and checkpoints of the key-reuse trials, until every request named in `members` exists. */
export async function prepareKeyTrials(route: JourneyRoute, members: readonly string[]): Promise<void> {
  if (formIn({ sent: members })) for (const plan of [otherFormPlans, differentOperationPlans]) await plan(route);
  const planners = [
    usedKeyPlans,
    otherUserPlans,
    payloadPlans,
    ...(namesObject(route) ? [objectPlans] : []),
    secondCredentialPlans,
  ];
  for (const plan of hasOwnKey(route) ? planners : [])
    if (!members.every((member) => route.run.plays.requests.has(member))) await plan(route);
}
