/** Makes the event for a change of an object (https://docs.stripe.com/api/events/object). */
import type { IncomingHttpHeaders } from "node:http";
import { newId } from "../preset.ts";
import type { Fields, StripeObject } from "./kinds.ts";

/** The API version for callers that send none. */
const API_VERSION = "2025-03-31.basil";

/** The fields that all events of one call share. */
export function causeOf(headers: IncomingHttpHeaders): Fields {
  const { "stripe-version": version, "stripe-account": account, "idempotency-key": key } = headers;
  return {
    api_version: version ?? API_VERSION,
    request: { id: newId("req"), idempotency_key: key ?? null },
    ...(account && { account }),
  };
}

/** Removes the request from an event's cause, because a customer's action in the browser is not an API request. */
export function withoutRequest(cause: Fields): Fields {
  return { ...cause, request: { id: null, idempotency_key: null } };
}

/**
 * Builds the fields of an event. `previous` holds the old values of the fields that changed since the object's last
 * event.
 */
export function eventFields(type: string, object: StripeObject, previous: Fields): Fields {
  const hasPrevious = /\.(updated|refunded|captured|reversed)$/.test(type);
  const data = structuredClone({ object, ...(hasPrevious && { previous_attributes: previous }) });
  return { type, data, pending_webhooks: 1 };
}
