/** Builds the responses of the simulated server, both in their stored form and in the form sent to the client. */
import type { Effect } from "../../model/run/event.ts";
import type { Micros, Responded } from "../../model/target/operation.ts";
import type { StoredResponse } from "./simulated-store.ts";

export const REPLAYED_HEADER = "idempotency-replayed";
/** An offset for the server's timestamps, which simulates a server clock that differs from Idemproof's clock. */
const CLOCK_OFFSET_MICROS = 7_000_000_000;

/** `receipt` makes the responses of two executions differ, even if their rows are equal. */
export function accepted({ operation, columns }: Effect, receipt: number): StoredResponse {
  return {
    status: 201,
    headers: { "content-type": "application/json; charset=utf-8", location: `/orders/${columns["id"]}` },
    body: JSON.stringify({ ...columns, reference: operation, receipt }),
  };
}

export function problem(status: number, slug: string, more: Readonly<Record<string, string>> = {}): StoredResponse {
  return {
    status,
    headers: { "content-type": "application/problem+json; charset=utf-8" },
    body: JSON.stringify({ type: `https://example.com/problems/${slug}`, status, ...more }),
  };
}

export function invalidOrder(): StoredResponse {
  return problem(400, "invalid-order");
}

export function unavailable(): StoredResponse {
  return problem(503, "unavailable");
}

export function withHeader(response: StoredResponse, name: string, value: string): StoredResponse {
  return { ...response, headers: { ...response.headers, [name]: value } };
}

/** Adds the headers that differ in every response, even in replays. */
export function responded(
  response: StoredResponse,
  requestId: number,
  arrivedAt: Micros,
  respondedAt: Micros,
): Responded {
  const { status, headers, body } = response;
  const ownHeaders = {
    "x-request-id": String(requestId),
    "lab-arrived-micros": String(arrivedAt + CLOCK_OFFSET_MICROS),
    "lab-answered-micros": String(respondedAt + CLOCK_OFFSET_MICROS),
  };
  return {
    kind: "responded",
    status,
    headers: { ...headers, ...ownHeaders },
    body: { text: body, bytes: Buffer.byteLength(body) },
  };
}
