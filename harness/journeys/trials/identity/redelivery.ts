/** Changes what a sender changes when it delivers an event again: the number and the time of the attempt. */
import type { HttpRequest } from "../../../model/target/operation.ts";
import { snakeCased } from "../../../model/target/secret-names.ts";
import { partsOf, type RequestPart } from "../../record/identity/request-parts.ts";

const ATTEMPT =
  /(^|_)(attempts?|retry|retries|try|tries|redelivery)(_(count|number|num|no))?$|delivery_count$|^pending_webhooks$/;
/** The time of the event itself, such as `created`, stays the same in each delivery. */
const SENT_TIME = /(^|_)(sent|delivered|delivery|attempt|attempted|transmission)_(at|time|timestamp)$/;
/** Deeper fields describe the event's object, such as the attempts to collect an invoice. */
const ENVELOPE = /^((meta|metadata|delivery|headers?)\/)?[^/]+$/;

/** Returns the same request if it shows neither value. `hasId`: an id names the event, so its body may get a new time. */
export function redelivered(request: HttpRequest, hasId: boolean): HttpRequest {
  return partsOf(request, "").reduce((copy, part) => {
    const next = ENVELOPE.test(part.name) ? nextValueOf(part, hasId) : undefined;
    return next === undefined ? copy : part.setIn(copy, typeof part.value === "number" ? Number(next) : next);
  }, request);
}

function nextValueOf({ place, name, value }: RequestPart, hasId: boolean): string | undefined {
  const [words, text] = [snakeCased(name), String(value)];
  if (ATTEMPT.test(words) && /^\d{1,3}$/.test(text)) return String(Number(text) + 1);
  const isTime =
    place === "header" ? SENT_TIME.test(words) || words.endsWith("timestamp") : hasId && SENT_TIME.test(words);
  if (!isTime) return undefined;
  if (/^\d{10}(\d{3})?$/.test(text)) return String(Number(text) + (text.length === 10 ? 1 : 1_000));
  const ms = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : new Date(ms + 1_000).toISOString();
}
