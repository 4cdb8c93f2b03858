/** The smoke test of voucher-desk-server.ts. It posts to each path in the comma-separated variable `ROUTES`. */
import { randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "" } = process.env;

for (const path of ROUTES.split(",")) {
  const headers = { "content-type": "application/json", ...(path === "/notes" && { "idempotency-key": randomUUID() }) };
  const response = await fetch(`${IDEMPROOF_URL}${path}`, { method: "POST", headers, body: '{"topic":"spring"}' });
  if (!response.ok) throw new Error(`${path} got ${response.status}`);
}
