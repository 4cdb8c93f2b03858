// An ordinary smoke test. It sends each request once, and knows nothing about retries or faults.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";

async function send(path, body, headers = {}) {
  const options = { method: body ? "POST" : "GET", headers: { "content-type": "application/json", ...headers } };
  const response = await fetch(process.env.IDEMPROOF_URL + path, { ...options, body: JSON.stringify(body) });
  assert.ok(response.ok, `${path}: ${response.status}`);
  return response.json();
}

const wallet = await send("/wallets", { owner: "ann" });
await send("/webhooks/bank", { id: randomUUID(), type: "transfer.received", wallet: wallet.id, amount: 1000 });
const payment = await send(`/wallets/${wallet.id}/payments`, { amount: 300 }, { "idempotency-key": randomUUID() });
await send(`/payments/${payment.id}/refund`, {});
assert.equal((await send(`/wallets/${wallet.id}`)).balance, 1000);
