/** The smoke test of teller-server.ts. It calls each route in `ROUTES` once. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "" } = process.env;

for (const route of ROUTES.split(",")) {
  const headers = { "content-type": "application/json", "idempotency-key": randomUUID() };
  const response = await fetch(`${IDEMPROOF_URL}/${route}`, { method: "POST", headers, body: '{"amount":1250}' });
  assert.equal(response.status, 200, await response.text());
}
