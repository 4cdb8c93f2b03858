/**
 * A client that sends a key to one route may send it to all. So this adds the key's header to a request that the test
 * sends without one. The route may ignore or refuse the key, but must not answer it with a server error.
 */

import { changed, headersOf } from "../../../http/actions/request/exact-request.ts";
import { FORMS } from "../../../model/run/route-identity.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import type { FixedRequest } from "../../play/route-requests.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { playedAlone } from "../experiments/requests/lone-effect.ts";
import { copyOf, UNUSED_KEY, withNewKey } from "../experiments/requests/variants.ts";
import { type JourneyRoute, join } from "../journey-route.ts";

/** Only a server error costs a trial. The request is registered in any case, because a saved trial may send it. */
export async function addedKeyPlans(route: JourneyRoute): Promise<readonly TrialPlan[]> {
  const copy = withAddedKey(route);
  if (copy === undefined) return [];
  const member = join(route, copy);
  const { status = 0 } = await playedAlone(route, copy);
  return status < 500 ? [] : [sequenceTrial("repeat", [member, member], { expects: [[member, member]] })];
}

/** Returns a request of the test whose key could be added to this one. An event or a job has no such client. */
function keyDonorOf({ request, all }: JourneyRoute): JourneyRequest | undefined {
  const isOfClient = (request.onceBy === undefined || request.onceBy === "field") && !request.isSigned && !request.job;
  if (!isOfClient || request.response.status >= 400) return undefined;
  return all.find(({ onceBy, measuredKey }) => onceBy === "header" && measuredKey === undefined);
}

function withAddedKey(route: JourneyRoute): FixedRequest | undefined {
  const [{ request }, donor] = [route, keyDonorOf(route)];
  if (donor === undefined) return undefined;
  const { request: keyed, key } = withNewKey(donor, UNUSED_KEY);
  const header = headersOf(keyed).filter(([, value]) => value.replaceAll('"', "") === key);
  const headers = [...headersOf(request.request), ...header];
  return { ...copyOf(request, FORMS.addedKey, changed(request.request, { headers })), key };
}
