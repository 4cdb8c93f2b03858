/**
 * Detects fan-out among the deliveries of a target file: a sender may deliver one event, with the same id, to several
 * endpoints.
 */
import { pointerTo } from "../../core/json.ts";
import type { Headers } from "./operation.ts";
import { hmacOf } from "./signature.ts";
import type { Delivery } from "./target.ts";

/** Another endpoint that gets the events of a delivery. */
export interface Subscriber {
  readonly endpoint: string;
  /** True if the target file lists the same event for this endpoint. Otherwise the endpoint may ignore the event. */
  readonly mustHandle: boolean;
}

export function otherSubscribers(deliveries: Readonly<Record<string, Delivery>>, name: string): readonly Subscriber[] {
  const own = deliveries[name];
  if (own === undefined) return [];
  const byDestination = new Map<string | undefined, Subscriber>();
  for (const [endpoint, other] of Object.entries(deliveries)) {
    const destination = destinationOf(other);
    // Skips deliveries to the same endpoint, because different events there never share an id.
    if (destination === destinationOf(own) || !mayShareSender(own, other)) continue;
    const mustHandle = eventText(own) === eventText(other);
    // Never sends an unlisted event to a queue. Its bindings decide what it receives, and the target file does not show
    // them.
    const mayIgnore = own.queue === undefined && shareEnvelope(own, other) && !byDestination.has(destination);
    if (mustHandle || mayIgnore) byDestination.set(destination, { endpoint, mustHandle });
  }
  return [...byDestination.values()];
}

/**
 * Selects the headers that describe the event, such as `X-GitHub-Event`. Other headers, such as credentials, are
 * specific to the endpoint.
 */
export function eventHeadersIn(headers: Headers): Headers {
  return Object.fromEntries(
    Object.entries(headers).filter(([name]) => /(event|topic|type|event-(name|key))$/i.test(name)),
  );
}

function destinationOf({ webhook, queue }: Delivery): string | undefined {
  return webhook?.split("?")[0] ?? queue;
}

/** Ignores the signing secrets, because senders create one per endpoint. */
function mayShareSender(one: Delivery, other: Delivery): boolean {
  return (one.queue === undefined) === (other.queue === undefined) && signerOf(one) === signerOf(other);
}

function signerOf({ sign }: Delivery): string | undefined {
  return sign && hmacOf(sign).header.toLowerCase();
}

/** A comparable form of the event. Includes the headers, because some senders put the event type there. */
function eventText({ body, headers = {} }: Delivery): string {
  return JSON.stringify(leavesOf({ body, headers }).toSorted(([one], [other]) => (one < other ? -1 : 1)));
}

/**
 * Whether two events look like they come from one stream: apart from the id, they share a text field, such as the type.
 */
function shareEnvelope(one: Delivery, other: Delivery): boolean {
  const theirs = new Map(leavesOf(other.body));
  return leavesOf(one.body).some(([at, value]) => at !== one.id && typeof value === "string" && theirs.has(at));
}

function leavesOf(value: unknown, pointer = ""): readonly (readonly [pointer: string, value: unknown])[] {
  if (typeof value !== "object" || value === null) return [[pointer, value]];
  return Object.entries(value).flatMap(([name, inner]) => leavesOf(inner, pointer + pointerTo(name)));
}
