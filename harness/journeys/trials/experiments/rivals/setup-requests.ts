/** Remembers what each setup has sent, so that a script can repeat it. */
import type { FixedRequest } from "../../../play/play.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

/** For each rival: all requests that lead to its race, with their responses and checkpoints, and then the rival itself. */
export const requestsUpToRival = new WeakMap<FixedRequest, readonly JourneyRequest[]>();
