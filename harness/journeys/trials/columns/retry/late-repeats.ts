/** Retries a request that must take effect only once, long after its response. */

import { sequenceTrial } from "../../../plans/route-plans.ts";
import { holds } from "../../../play/state/checkpoint.ts";
import { laterThan, type Phase, startAfterRequest } from "../../journey-route.ts";
import { sharesRow } from "../races/event-trials.ts";

/** Limits the later requests after which a retry is sent, because a large test suite has hundreds. */
const LATE_REPEATS_MAX = { quick: 4, whole: 20 };

/** Retries the request after its background jobs, after later requests, and at the end of the recorded test. */
export const tryLateRepeats: Phase = async (route, { isQuick }) => {
  const { request, run } = route;
  // Skip routes that keep state in process memory, because restoring a later checkpoint would not bring that state back.
  if (request.onceBy === undefined || run.plays.losesMemory) return;
  const later = laterThan(route).filter(({ changes }) => changes.length > 0);
  const near = later
    .filter((one) => !isQuick || sharesRow(request, one))
    .slice(0, LATE_REPEATS_MAX[isQuick ? "quick" : "whole"]);
  for (const earlier of new Set([request, ...near, ...later.slice(-1)])) {
    const { name, after } = earlier;
    // An id that names an object is free again once the test has deleted that object.
    if (request.mayNameObject && holds(request.after, request.key ?? "") && !holds(after, request.key ?? "")) continue;
    const words = `${request.name} again, ${name === request.name ? "when its work had ended" : `later than ${name}`}`;
    await run.try(
      sequenceTrial("repeat", [request.name], { ...startAfterRequest(route, earlier), expects: [[]], words }),
    );
  }
};
