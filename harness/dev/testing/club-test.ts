/** The smoke test of club-server.ts. It sends the requests that `ROUTES` names. */

const { IDEMPROOF_URL, ROUTES = "" } = process.env;

for (const name of ROUTES.split(",")) {
  const { status } = await fetch(`${IDEMPROOF_URL}/${name}`, { method: "POST", ...(await contentOf(name)) });
  if (status >= 400) throw new Error(`${name} got ${status}`);
}

async function contentOf(name: string): Promise<RequestInit> {
  if (name !== "members") return { headers: name === "letters" ? { "idempotency-key": crypto.randomUUID() } : {} };
  const form = await fetch(`${IDEMPROOF_URL}/form`);
  return {
    headers: { "content-type": "application/json", cookie: form.headers.get("set-cookie") ?? "" },
    body: JSON.stringify({ ...((await form.json()) as object), name: "annabel" }),
  };
}
