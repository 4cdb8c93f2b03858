/** Makes an event newer than a later one, whatever the fields that order them are called. */

import { DAY_MS } from "../../../../core/duration.ts";
import { isState } from "../../../../model/run/usual-names.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { epochMsOf, WHOLE_DATE, WHOLE_TIME } from "../../../../model/text/dates.ts";
import { mayNameId } from "../../../../model/text/ids.ts";
import { shifted } from "../../../play/state/stored-times.ts";
import type { RequestPart } from "../../../record/identity/request-parts.ts";
import { partsOf } from "../../../record/identity/request-parts.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";

const COUNTER = /^v?\d{1,9}$/;

/** Moves each time of the event past the times of `later`, and continues each counter that has grown in `later`. The value `label` stays. */
export function newerThan(
  { request, key }: Pick<JourneyRequest, "request" | "key">,
  later: HttpRequest,
  label?: string,
): HttpRequest {
  const [ours, theirs] = [partsOf(request, ""), partsOf(later, "")];
  return ours.reduce((copy, part) => {
    const next = [key, label].includes(String(part.value)) ? undefined : nextValueOf(part, theirs);
    return next === undefined ? copy : part.setIn(copy, typeof part.value === "number" ? Number(next) : next);
  }, request);
}

function nextValueOf({ place, name, value }: RequestPart, theirs: readonly RequestPart[]): string | undefined {
  const own = String(value);
  // An id may look like a counter or a Unix time.
  if (mayNameId(name) || ![COUNTER, WHOLE_DATE, WHOLE_TIME].some((form) => form.test(own))) return undefined;
  const same = theirs.filter((one) => one.place === place && one.name === name);
  const other = String(same[0]?.value);
  if (WHOLE_DATE.test(own))
    return Date.parse(other) > Date.parse(own)
      ? new Date(Date.parse(other) + DAY_MS).toISOString().slice(0, own.length)
      : undefined;
  if (COUNTER.test(own)) {
    const [from = 0, to = 0] = [own, other].map((one) => Number(one.replace("v", "")));
    // A flag changes from 0 to 1.
    return to > Math.max(from, 1) && !isState(name) ? own.replace(/\d+/, String(to + 1)) : undefined;
  }
  // A future time is a deadline. A nested time that both events have, such as the start of a period, describes the object.
  if (epochMsOf(own) > Date.now() + DAY_MS || (own === other && name.includes("/"))) return undefined;
  // Each kind of event may have its own name for its time, such as `paused_at` and `resumed_at`.
  const times = (same.length > 0 ? same : theirs).map((one) => String(one.value)).filter((one) => WHOLE_TIME.test(one));
  const latestMs = Math.max(...[own, ...times].map(epochMsOf));
  return shifted(own, (latestMs - epochMsOf(own)) / 1000 + 1);
}
