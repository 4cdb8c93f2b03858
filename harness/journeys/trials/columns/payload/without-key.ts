/** Explains why a route gets no trials of its key. */

import type { CellGap } from "../../../../model/run/scorecard.ts";
import { clientIdsOf, isNamedAsId, isRandom } from "../../../record/identity/client-ids.ts";
import { isSealed, NO_SIGNER } from "../../../record/identity/signers.ts";
import { EVENT_ROUTE } from "../../../record/once-evidence.ts";
import type { JourneyRoute } from "../../journey-route.ts";

/** Explains an empty column that needs a key. "Cannot occur" needs evidence that the request has none. */
export function whyNoKey({ request, run }: JourneyRoute): readonly [CellGap["kind"], string] {
  const mayBeOfClient = isSealed(request) && request.key === undefined && !EVENT_ROUTE.test(request.route);
  if (request.onceBy === "event" && !mayBeOfClient) return ["impossible", "an event keeps its payload and its sender"];
  if (isSealed(request)) return ["partial", NO_SIGNER];
  if (run.facts.repeat?.effect === "runs-again") return ["impossible", "each request is a new operation"];
  const id = clientIdsOf(request).find((one) => one.place === "field" && (isNamedAsId(one) || isRandom(one)));
  if (id === undefined || request.request.method !== "POST") return ["impossible", "the client chooses no key"];
  return [
    "partial",
    `no experiment showed that ${id.name} is a key. If it is one, let the test leave room for a second operation`,
  ];
}
