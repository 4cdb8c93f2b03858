/** The smoke test of depot-server.ts. It calls each route in the comma-separated environment variable `ROUTES`. */

const { IDEMPROOF_URL, ROUTES = "" } = process.env;

for (const name of ROUTES.split(",")) {
  const [key, isInBody] = [crypto.randomUUID(), name === "fields"];
  const { status } = await fetch(`${IDEMPROOF_URL}/${name}`, {
    method: "POST",
    headers: { "content-type": "application/json", ...(!isInBody && { "idempotency-key": key }) },
    body: JSON.stringify({ cents: 1250, ...(isInBody && { requestId: key }) }),
  });
  if (status >= 400) throw new Error(`${name} got ${status}`);
}
