/** Makes an event newer than a later one, whatever the fields that order them are called. */

import type { HttpRequest } from "../../../model/target/operation.ts";
import { epochMsOf, shifted, WHOLE_TIME } from "../../play/state/stored-times.ts";
import type { RequestPart } from "../../record/identity/request-parts.ts";
import { partsOf } from "../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";

const DAY_MS = 86_400_000;
const COUNTER = /^\d{1,9}$/;

/** Moves each time of the event past the times of `later`, and continues each counter that has grown in `later`. */
export function newerThan({ request, key }: Pick<JourneyRequest, "request" | "key">, later: HttpRequest): HttpRequest {
  const [ours, theirs] = [partsOf(request, ""), partsOf(later, "")];
  return ours.reduce((copy, part) => {
    const next = String(part.value) === key ? undefined : nextValueOf(part, theirs);
    return next === undefined ? copy : part.setIn(copy, typeof part.value === "number" ? Number(next) : next);
  }, request);
}

function nextValueOf({ place, name, value }: RequestPart, theirs: readonly RequestPart[]): string | undefined {
  const own = String(value);
  const same = theirs.filter((one) => one.place === place && one.name === name);

  if (COUNTER.test(own)) {
    const other = Number(same[0]?.value);
    return other > Number(own) ? String(other + 1) : undefined;
  }
  // An id may look like a Unix time, and a future time is a deadline.
  if (!WHOLE_TIME.test(own) || /id$/i.test(name) || epochMsOf(own) > Date.now() + DAY_MS) return undefined;
  // Each kind of event may have its own name for its time, such as `paused_at` and `resumed_at`.
  const times = (same.length > 0 ? same : theirs).map((one) => String(one.value)).filter((one) => WHOLE_TIME.test(one));
  const latestMs = Math.max(...[own, ...times].map(epochMsOf));
  return shifted(own, (latestMs - epochMsOf(own)) / 1000 + 1);
}
