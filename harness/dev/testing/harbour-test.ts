/** The smoke test of harbour-server.ts. It calls each route in the comma-separated environment variable `ROUTES`. */
import { randomUUID } from "node:crypto";

const { IDEMPROOF_URL, ROUTES = "" } = process.env;

async function send(method: string, path: string, body = {}, own = {}): Promise<void> {
  const headers = { "content-type": "application/json", ...own };
  const response = await fetch(`${IDEMPROOF_URL}/${path}`, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${path} got ${response.status}`);
}

for (const name of ROUTES.split(",")) {
  if (name === "berths" || name === "visits") await send("POST", name, {}, { "idempotency-key": randomUUID() });
  else if (name === "crates")
    for (const step of ["", "/1/seal", "/1/load"]) await send("POST", name + step, step ? {} : { kilos: 70 });
  else if (name === "depart") await send("POST", "boats/701/depart");
  else if (name === "scrap") await send("POST", "boats/702/scrap");
  else await send("PUT", `boats/701/${name}`, name === "fuel" ? { amount: 40 } : { [name]: "blue" });
}
