/** Explains why a route gets no trials that reuse its idempotency key. */

import { impossible } from "../../../../model/run/candidates.ts";
import { holds } from "../../../play/state/checkpoint.ts";
import { clientIdsOf, isNamedAsId, isRandom } from "../../../record/identity/client-ids.ts";
import { DISTINCT_CHARACTERS, partsOf } from "../../../record/identity/request-parts.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import { EVENT_ROUTE } from "../../../record/once-evidence.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { Unplayed } from "../../keys/unplayed.ts";

const FIXED_EVENT = impossible("fixed-event", "an event keeps its payload and its sender");
const ALWAYS_NEW = impossible("always-new", "each request is a new operation");
const NO_KEY = impossible("no-client-key", "the client chooses no key");

/**
 * Explains why a route gets no trials that reuse an idempotency key. Reports those trials as impossible only if there
 * is evidence for that. If a field of the request may still be such a key, reports the trials as untested.
 */
export function whyNoKey({ request, run }: JourneyRoute): Unplayed {
  const mayBeOfClient = isSealed(request) && request.key === undefined && !EVENT_ROUTE.test(request.route);
  if (request.onceBy === "event" && !mayBeOfClient) return FIXED_EVENT;
  if (isSealed(request)) return NO_SIGNER;
  if (run.facts.repeat?.effect === "runs-again") return ALWAYS_NEW;
  const id = clientIdsOf(request).find((one) => one.place === "field" && (isNamedAsId(one) || isRandom(one)));
  if (id === undefined || request.request.method !== "POST") return NO_KEY;
  return `no experiment showed that ${id.name} is a key. If it is one, let the test leave room for a second operation`;
}

/**
 * Like `whyNoKey`, for trials with another payload. A value that the service has issued, such as the token of a link,
 * may act as a key too. No trial sends it again with another payload, such as another password.
 */
export function whyNoOtherPayload(route: JourneyRoute): Unplayed {
  const [why, { request, before }] = [whyNoKey(route), route.request];
  // Only the path of a POST may hold such a value. With other methods, the path names the object to replace.
  const parts = partsOf(request, route.request.route).filter(
    ({ place }) => place === "field" || (place === "path" && request.method === "POST"),
  );
  const issued = parts.find(
    (part) =>
      isRandom(part) ||
      (String(part.value).length >= DISTINCT_CHARACTERS && holds(before, JSON.stringify(String(part.value)))),
  );
  if (why !== NO_KEY || issued === undefined || !parts.some((one) => one !== issued && one.place === "field"))
    return why;
  return "the client chooses no key, and no trial sends a used link or id with another payload";
}
