/** The smoke test of envelope-server.ts. It calls each route in the comma-separated environment variable `ROUTES`. */
import { randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "" } = process.env;

for (const path of ROUTES.split(",")) {
  const headers = { "content-type": "application/json", "idempotency-key": randomUUID() };
  const response = await fetch(`${IDEMPROOF_URL}/${path}`, { method: "POST", headers, body: '{"valor":1250}' });
  if (!response.ok) throw new Error(`${path} got ${response.status}`);
}
