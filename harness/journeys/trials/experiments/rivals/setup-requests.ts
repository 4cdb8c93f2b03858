/** Remembers the requests that have prepared each race, so that a reproduction script can send them again. */
import type { FixedRequest } from "../../../play/route-requests.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

/**
 * Maps the second request of a race to the requests that were sent to prepare it, with their responses.
 * Each list ends with that second request itself.
 */
export const requestsUpToRival = new WeakMap<FixedRequest, readonly JourneyRequest[]>();
