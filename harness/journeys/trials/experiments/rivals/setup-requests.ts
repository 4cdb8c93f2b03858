/** Remembers the requests that have prepared each race, so that a reproduction script can send them again. */
import type { FixedRequest } from "../../../play/play.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

/**
 * Maps the second request of a race to the requests that prepare it, with their responses. It is itself the last entry.
 */
export const requestsUpToRival = new WeakMap<FixedRequest, readonly JourneyRequest[]>();
