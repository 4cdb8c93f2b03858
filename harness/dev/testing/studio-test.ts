/**
 * The smoke test of studio-server.ts. It calls the routes in the comma-separated environment variable `ROUTES`, in
 * order.
 */

const { IDEMPROOF_URL, ROUTES = "" } = process.env;
const KEYED = ["lessons", "hours", "notices", "extensions", "topups", "cards", "vouchers", "bookings"];

const SPECIAL: Readonly<Record<string, RequestInit>> = {
  comments: { body: new URLSearchParams({ _token: crypto.randomUUID(), words: "Well done" }), headers: {} },
  nicks: { method: "PUT", body: JSON.stringify({ nick: "Annie" }) },
  schedule: { method: "GET", body: null },
  prices: { method: "GET", body: null },
  bookings: { body: JSON.stringify({ price: 40 }) },
  "stickers/1": { method: "DELETE" },
};

for (const name of ROUTES.split(",")) {
  const { status } = await fetch(`${IDEMPROOF_URL}/${name}`, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      ...(KEYED.includes(name) && { "idempotency-key": crypto.randomUUID() }),
    },
    body: JSON.stringify(["topups", "refunds", "cards", "vouchers"].includes(name) ? { amount: 30 } : {}),
    redirect: "manual",
    ...SPECIAL[name],
  });
  if (status >= 400) throw new Error(`${name} got ${status}`);
}
