/**
 * The requests and responses of the history that `check-history.ts` writes: orders and refunds under a strict contract.
 */

import type { Random } from "../../core/random.ts";
import { type Attempt, fingerprintOf, type Outcome, type Payload } from "../../model/target/operation.ts";

export const RUN_ID = "ip5eed0bec";

/** One order or refund. All attempts with its idempotency key share these fields. */
export interface Operation {
  readonly id: string;
  readonly name: string;
  readonly key: string;
  readonly reference: string;
  readonly endpoint: "create-order" | "create-refund";
  readonly caller: "alice" | "bob";
}

export function operationOf(number: number, random: Random): Operation {
  const hex = (digits: number): string =>
    random
      .below(2 ** (4 * digits))
      .toString(16)
      .padStart(digits, "0");
  return {
    id: String(number + 1),
    name: `of-many-r${number + 1}`,
    key: `${hex(8)}-${hex(4)}-4${hex(3)}-a${hex(3)}-${hex(6)}${hex(6)}`,
    reference: `${RUN_ID}-${hex(8)}${hex(8)}`,
    endpoint: random.pick(["create-order", "create-refund"]),
    caller: random.pick(["alice", "bob"]),
  };
}

export function attemptOf(
  id: string,
  scenario: string,
  operation: Operation,
  payload: Payload,
  replica: number,
): Attempt {
  const { name, key, reference, endpoint, caller } = operation;
  const isOther = payload.kind === "other";
  return {
    id,
    scenario,
    operation: `${scenario}/${name}${isOther ? "-other" : ""}`,
    reference: isOther ? `${reference}-other` : reference,
    endpoint,
    key,
    caller,
    query: "",
    replica,
    payload,
    fingerprint: fingerprintOf(payload, isOther ? `${reference}-other` : reference),
    condition: null,
    malformed: null,
    forged: false,
    persistent: false,
    request: {
      method: "POST",
      path: endpoint === "create-order" ? "/orders" : "/refunds",
      headers: { "content-type": "application/json", authorization: `[${caller}]`, "idempotency-key": key },
      body: JSON.stringify({
        amount: isOther ? 2000 : 1999,
        currency: "usd",
        item: "book",
        reference: isOther ? `${reference}-other` : reference,
      }),
    },
  };
}

export function responsesOf({
  id,
  reference,
}: Operation): Record<"first" | "replay" | "conflict" | "mismatch", Outcome> {
  const order = { id, amount: "1999", currency: "usd", item: "book", reference, receipt: Number(id) * 7919 };
  const location = { location: `/orders/${id}` };
  return {
    first: json(201, order, location),
    replay: json(201, order, { ...location, "idempotency-replayed": "true" }),
    conflict: problem("request-in-flight", 409, "A request with this Idempotency-Key is in flight", {
      "retry-after": "1",
    }),
    mismatch: problem("key-of-another-request", 422, "This Idempotency-Key was used with another request", {}),
  };
}

function problem(name: string, status: number, detail: string, headers: Readonly<Record<string, string>>): Outcome {
  const type = `https://example.com/problems/${name}`;
  const asProblem = { "content-type": "application/problem+json; charset=utf-8" };
  return json(status, { type, title: name.replaceAll("-", " "), status, detail }, { ...headers, ...asProblem });
}

function json(status: number, body: unknown, headers: Readonly<Record<string, string>>): Outcome {
  const text = JSON.stringify(body);
  const typed = { "content-type": "application/json; charset=utf-8", ...headers };
  return { kind: "responded", status, headers: typed, body: { text, bytes: text.length } };
}

/** Adds the headers that differ in each response, such as timestamps. */
export function sentAt(outcome: Outcome, at: number, completedAt: number): Outcome {
  if (outcome.kind !== "responded") return outcome;
  const headers = {
    ...outcome.headers,
    "lab-arrived-micros": String(513_000_000 + at),
    "lab-answered-micros": String(513_000_000 + completedAt),
    "content-length": String(outcome.body.bytes),
    date: new Date(Date.UTC(2026, 11, 1) + Math.floor(at / 1000)).toUTCString(),
    connection: "close",
  };
  return { ...outcome, headers };
}
