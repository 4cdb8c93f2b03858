/** Turns an event into its redelivery: sets the sender's retry headers and flags, and the attempt's number and time. */
import { snakeCased } from "../../../../core/snake-cased.ts";
import { changed, headersOf } from "../../../../http/actions/request/exact-request.ts";
import type { HttpRequest } from "../../../../model/target/operation.ts";
import { partsOf, type RequestPart } from "../../../record/identity/request-parts.ts";

const COUNTER = /^\d{1,3}$/;
const ATTEMPT =
  /(^|_)(attempts?|retry|retries|try|tries|redelivery)(_(count|number|num|no))?$|delivery_count$|^pending_webhooks$/;
/** The time of the event itself, such as `created`, stays the same in each delivery. */
const SENT_TIME = /(^|_)(sent|delivered|delivery|attempt|attempted|transmission)_(at|time|timestamp)$/;
/** Deeper fields describe the event's object, such as the attempts to collect an invoice. */
const ENVELOPE = /^((meta|metadata|delivery|headers?)\/)?[^/]+$/;

/** The documented headers of each sender's first retry. A header that starts with `prefix` identifies the sender. */
const RETRY_HEADERS = [
  { prefix: "x-slack-", marks: { "x-slack-retry-num": "1", "x-slack-retry-reason": "http_timeout" } },
  { prefix: "x-square-", marks: { "square-retry-number": "1", "square-retry-reason": "http_timeout" } },
  { prefix: "twitch-eventsub-", marks: { "twitch-eventsub-message-retry": "1" } },
  { prefix: "upstash-", marks: { "upstash-retried": "1" } },
  { prefix: "x-cloudtasks-", marks: { "x-cloudtasks-taskretrycount": "1" } },
];
/** The messaging service LINE marks a retry with this flag in each event of the body. */
const RETRY_FLAG = "deliveryContext/isRedelivery";

/** Adds the headers by which the request's sender marks a retry. No signature covers them. */
export function withRetryHeaders(request: HttpRequest): HttpRequest {
  const names = Object.keys(request.headers);
  const { marks } = RETRY_HEADERS.find(({ prefix }) => names.some((name) => name.startsWith(prefix))) ?? {};
  const added = Object.entries(marks ?? {}).filter(([name]) => (request.headers[name] ?? "0") === "0");
  const kept = headersOf(request).filter(([name]) => added.every(([mark]) => mark !== name.toLowerCase()));
  return added.length === 0 ? request : changed(request, { headers: [...kept, ...added] });
}

/**
 * Changes the fields that the owner has `listed`, or else those whose names say that they belong to one delivery.
 * `hasId`: an id names the event, so its body may get a new time.
 */
export function redelivered(request: HttpRequest, hasId: boolean, listed?: readonly string[]): HttpRequest {
  return movablePartsOf(request)
    .filter(
      (part) => part.name.endsWith(RETRY_FLAG) || (listed?.includes(part.name) ?? isNamedForDelivery(part, hasId)),
    )
    .reduce(advanced, request);
}

/** The counters, times, and flags of a request, the outer ones first. */
export function movablePartsOf(request: HttpRequest): readonly RequestPart[] {
  return partsOf(request, "")
    .filter((part) => nextValueOf(part) !== undefined)
    .sort((one, other) => one.name.split("/").length - other.name.split("/").length);
}

export function advanced(request: HttpRequest, part: RequestPart): HttpRequest {
  const next = nextValueOf(part);
  return part.setIn(request, typeof part.value === "number" ? Number(next) : next);
}

function isNamedForDelivery({ place, name, value }: RequestPart, hasId: boolean): boolean {
  const words = snakeCased(name);
  if (!ENVELOPE.test(name) || value === false) return false;
  if (COUNTER.test(String(value))) return ATTEMPT.test(words);
  return place === "header" ? SENT_TIME.test(words) || words.endsWith("timestamp") : hasId && SENT_TIME.test(words);
}

function nextValueOf({ value }: RequestPart): string | true | undefined {
  const text = String(value);
  if (value === false) return true;
  if (COUNTER.test(text)) return String(Number(text) + 1);
  if (/^\d{10}(\d{3})?$/.test(text)) return String(Number(text) + (text.length === 10 ? 1 : 1_000));
  const ms = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(ms) ? undefined : new Date(ms + 1_000).toISOString();
}
