/** The requests that 0.9.0 made up for a second use and for a request after an undo. Its saved failures still name them. */

import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { aimedAt, asOtherUsers, UNUSED_KEY, withNewKey } from "../requests/variants.ts";
import { newerThan } from "./newer-event.ts";

export function olderUsesOf({ request, all }: JourneyRoute, { start }: TrialPlan): readonly FixedRequest[] {
  const undo = all.find(({ name }) => start && "after" in start && name === start.after) ?? request;
  return [
    request,
    { ...request, name: `${request.name} as the newest event`, request: newerThan(request, undo.request) },
    ...asOtherUsers(request, all).map((one) => ({ ...request, ...one })),
    ...all.filter(({ changes }) => changes.length > 0).map((one) => ({ ...one, ...aimedAt(request, one) })),
  ].map((one) => withNewKey(one, UNUSED_KEY));
}
