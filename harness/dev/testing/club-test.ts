/** The smoke test of club-server.ts. It calls each route in the comma-separated environment variable `ROUTES`. */

const { IDEMPROOF_URL, ROUTES = "" } = process.env;
const guests = ["bob", "ann"];

// Send `tips` twice, each time as a new guest. So the second guest does not exist yet when the first guest uses a key.
for (const name of ROUTES.split(",").flatMap((one) => (one === "tips" ? [one, one] : one))) {
  const { status } = await fetch(`${IDEMPROOF_URL}/${name}`, { method: "POST", ...(await contentOf(name)) });
  if (status >= 400) throw new Error(`${name} got ${status}`);
}

async function contentOf(name: string): Promise<RequestInit> {
  if (name === "tips")
    return { headers: { authorization: `Bearer ${await newGuest()}`, "idempotency-key": crypto.randomUUID() } };
  if (name === "letters" || name === "dues") return { headers: { "idempotency-key": crypto.randomUUID() } };
  if (name !== "members") return {};
  const form = await fetch(`${IDEMPROOF_URL}/form`);
  return {
    headers: { "content-type": "application/json", cookie: form.headers.get("set-cookie") ?? "" },
    body: JSON.stringify({ ...((await form.json()) as object), name: "annabel" }),
  };
}

async function newGuest(): Promise<string> {
  const body = JSON.stringify({ name: guests.pop() });
  const headers = { "content-type": "application/json" };
  const response = await fetch(`${IDEMPROOF_URL}/guests`, { method: "POST", headers, body });
  return ((await response.json()) as { token: string }).token;
}
