/** Rebuilds the competing requests for races that releases up to 0.9.0 saved. Those saved only a name, and no setup. */
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { forSameRow } from "../requests/named-rows.ts";
import { aimedAt, asOtherUsers, copyOf, UNUSED_KEY, withCredentialsOf, withNewKey } from "../requests/variants.ts";

export function olderRivalsOf({ request, all, recorded = all }: JourneyRoute): readonly FixedRequest[] {
  const writers = recorded.filter(({ changes }) => changes.length > 0);
  return [
    ...all.flatMap((other) => [aimedAt(request, other) ?? [], withNewKey(other, UNUSED_KEY)].flat()),
    ...writers.flatMap((other) => (all.includes(other) ? [] : fromOtherTest(request, other))),
    ...asOtherUsers(request, all).flatMap((user) => [user, withNewKey({ ...request, ...user }, 1)]),
  ];
}

function fromOtherTest(one: JourneyRequest, other: JourneyRequest): FixedRequest {
  const aimed = forSameRow(one, other) ?? other.request;
  const isOfUser = one.onceBy !== "event" && other.onceBy !== "event";
  const rival = copyOf(other, "for the same object", isOfUser ? withCredentialsOf(one, aimed) : aimed);
  return other.key === one.key ? withNewKey({ ...other, ...rival }, UNUSED_KEY) : rival;
}
