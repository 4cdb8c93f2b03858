// The client of the smoke tests. It sends each request once, and knows nothing about retries or faults.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

export async function send(path, body, { user, hasKey } = {}) {
  const headers = { "content-type": "application/json" };
  if (user) headers.authorization = `Bearer ${user}-token`;
  if (hasKey) headers["idempotency-key"] = randomUUID();
  const options = {
    method: body ? "POST" : "GET",
    headers,
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(20_000),
  };
  const response = await fetch(process.env.IDEMPROOF_URL + path, options);
  assert.ok(response.ok, `${path}: ${response.status}`);
  return response.status === 204 ? {} : response.json();
}
