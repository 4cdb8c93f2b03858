/** Remembers what each setup has sent, so that a script can repeat it. */
import type { FixedRequest } from "../../../play/play.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

/** For each competing request: all requests that prepare its race, with their responses, and then that request. */
export const requestsUpToRival = new WeakMap<FixedRequest, readonly JourneyRequest[]>();
