// Payments and refunds through Stripe, with a receipt by mail. The zoo replaces one of the steps below by a wrong one.
import { createHash } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

const CALLERS = { "Bearer alice-token": "alice", "Bearer bob-token": "bob" };
const SCHEMA = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists payments (id uuid primary key default gen_random_uuid(), caller text, intent text);
  create table if not exists ledger (id bigserial primary key, kind text, reference text, amount int);
  create table if not exists idempotency_keys (
    caller text, path text, key text, fingerprint text, status int, body text, primary key (caller, path, key));
  commit`;

const hashOf = (...parts) => createHash("sha256").update(JSON.stringify(parts)).digest("hex");

const STEPS = {
  // The provider key is the same for every retry, and different for every other operation. A rollback or a crash does
  // not change it.
  providerKey: ({ caller, path, key }) => hashOf(caller, path, key),
  // Mail has no idempotency key, so only the request that executed the operation sends it.
  sendsReceipt: ({ isReplay }) => !isReplay,
  // A 429 has the type of an invalid request too, but Stripe accepts its retry.
  isDecided: (status, error) => status === 402 || (status !== 429 && error?.type === "invalid_request_error"),
  // With the SDK: stripe.paymentIntents.create(fields, { idempotencyKey }).
  async callStripe(resource, fields, idempotencyKey) {
    const response = await fetch(`${process.env.STRIPE_API_BASE}/v1/${resource}`, {
      method: "POST",
      headers: { authorization: "Bearer sk_test_example", "idempotency-key": idempotencyKey },
      body: new URLSearchParams(fields),
      signal: AbortSignal.timeout(800),
    });
    return { status: response.status, made: await response.json() };
  },
};

export async function serve(changes = {}) {
  const steps = { ...STEPS, ...changes };
  const pool = new pg.Pool({
    connectionString: process.env.DATABASE_URL,
    max: 20,
    // If this process is paused, the database ends its transaction, and a retry can continue.
    options: "-c idle_in_transaction_session_timeout=1000",
  });
  pool.on("error", () => undefined);
  pool.on("connect", (client) => client.on("error", () => undefined));
  await pool.query(SCHEMA);
  createServer(async (request, response) => {
    const { status, body, isReplay } = await handle(pool, steps, request).catch(() => refusal(500, "please try again"));
    response.writeHead(status, {
      "content-type": "application/json",
      ...(isReplay && { "idempotency-replayed": "true" }),
    });
    response.end(body);
  }).listen(Number(process.env.PORT), "127.0.0.1");
}

async function handle(pool, steps, request) {
  if (request.url === "/health") return { status: 200, body: "{}" };
  const caller = CALLERS[request.headers.authorization];
  if (caller === undefined) return refusal(401, "unknown caller");
  const key = request.headers["idempotency-key"] ?? "";
  if (!/^[!-~]{1,255}$/.test(key)) return refusal(400, "expected an Idempotency-Key");
  const { amount, reference } = await text(request)
    .then(JSON.parse)
    .catch(() => ({}));
  if (!Number.isInteger(amount) || amount <= 0 || amount > 99_999_999 || typeof reference !== "string")
    return refusal(400, "expected amount and reference");
  const [, payment] = /^\/payments\/([^/]+)\/refunds$/.exec(request.url) ?? [];
  const operation = { caller, path: request.url, key, payment, amount, reference };
  const client = await pool.connect();
  // A connection with an error is closed, which also ends its transaction.
  const result = await once(client, steps, operation).catch((error) => {
    client.release(error);
    throw error;
  });
  client.release();
  if (result.status === 201 && steps.sendsReceipt(result)) await sendReceipt(operation);
  return result;
}

async function once(client, steps, operation) {
  const { caller, path, key, amount, reference } = operation;
  const [id, fingerprint] = [[caller, path, key], hashOf(amount, reference)];
  const where = "where caller = $1 and path = $2 and key = $3";
  await client.query("begin");
  // A duplicate waits here until the first request has committed or failed.
  const claim = await client.query("insert into idempotency_keys values ($1, $2, $3, $4) on conflict do nothing", [
    ...id,
    fingerprint,
  ]);
  if (claim.rowCount === 0) {
    const [stored] = (await client.query(`select fingerprint, status, body from idempotency_keys ${where}`, id)).rows;
    await client.query("commit");
    if (stored.fingerprint !== fingerprint) return refusal(422, "the key belongs to another request");
    return { ...stored, isReplay: true };
  }
  const { status, body } = await execute(client, steps, operation);
  await client.query(`update idempotency_keys set status = $4, body = $5 ${where}`, [...id, status, body]);
  await client.query(status === 422 ? "rollback" : "commit");
  return { status, body, isReplay: false };
}

async function execute(client, steps, operation) {
  const { caller, payment, amount, reference } = operation;
  let [resource, fields] = [
    "payment_intents",
    { currency: "usd", payment_method: "pm_card_visa", confirm: true, description: reference },
  ];
  if (payment !== undefined) {
    const { rows } = await client.query("select intent from payments where id::text = $1 and caller = $2", [
      payment,
      caller,
    ]);
    if (rows.length === 0) return refusal(404, "no such payment");
    [resource, fields] = ["refunds", { payment_intent: rows[0].intent }];
  }
  const { status, made } = await steps.callStripe(resource, { ...fields, amount }, steps.providerKey(operation));
  // An attempt that was rolled back has used this key at Stripe, with another payload.
  if (status === 400 && made.error?.type === "idempotency_error")
    return refusal(422, "the key belongs to another request");
  // Anything else may have taken effect. The rollback frees the key, and the retry repeats the call with the same provider key.
  if (steps.isDecided(status, made.error)) return refusal(402, made.error.message);
  if (status !== 200) throw new Error(`Stripe responded with ${status}`);
  await client.query("insert into ledger (kind, reference, amount) values ($1, $2, $3)", [resource, reference, amount]);
  if (payment !== undefined) return { status: 201, body: JSON.stringify({ refund: made.id, amount, reference }) };
  const { rows } = await client.query("insert into payments (caller, intent) values ($1, $2) returning id", [
    caller,
    made.id,
  ]);
  return { status: 201, body: JSON.stringify({ payment: rows[0].id, amount, reference }) };
}

/** A receipt that fails must not fail the payment. An outbox would also retry it. */
async function sendReceipt({ caller, reference }) {
  const body = JSON.stringify({ to: `${caller}@example.com`, subject: `Receipt for ${reference}` });
  await fetch(`${process.env.MAIL_URL}/send`, { method: "POST", body, signal: AbortSignal.timeout(800) })
    .then((response) => response.text())
    .catch(() => undefined);
}

function refusal(status, error) {
  return { status, body: JSON.stringify({ error }) };
}
