// A shop with Stripe Checkout: orders, memberships, and refunds. `payments.mjs` has what follows a payment.
import { createHash } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";
import { fulfil, onEvent, recordRefund, STEPS } from "./payments.mjs";
import { callStripe, verifiedEvent } from "./stripe.mjs";

const SCHEMA = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists idempotency_keys (id text primary key, fingerprint text, status int, body text);
  create table if not exists stripe_events (id text primary key, type text);
  create table if not exists orders (id text primary key, reference text, amount int, status text, intent text);
  create table if not exists shipments (id bigserial primary key, order_id text references orders);
  create table if not exists refunds (
    id text primary key, stripe_id text, order_id text references orders, amount int, is_confirmed boolean);
  create table if not exists memberships (order_id text primary key references orders, status text, event_at bigint);
  create table if not exists credits (id text primary key, order_id text references orders, amount int);
  commit`;

const hashOf = (...parts) => createHash("sha256").update(JSON.stringify(parts)).digest("hex");
const reply = (status, value) => ({ status, body: JSON.stringify(value) });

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
    const { status, body } = await handle(pool, steps, request).catch(() => reply(500, { error: "please try again" }));
    response.writeHead(status, { "content-type": "application/json" }).end(body);
  }).listen(Number(process.env.PORT), "127.0.0.1");
}

async function handle(pool, steps, request) {
  const { pathname: path, searchParams } = new URL(request.url, "http://shop.example");
  const body = await text(request);
  if (path === "/health") return reply(200, {});
  if (path === "/thanks") {
    // The browser may come before the webhook, after it, or not at all.
    const { made } = await callStripe("GET", `checkout/sessions/${encodeURIComponent(searchParams.get("session"))}`);
    return inTransaction(pool, (db) => fulfil(db, steps, made).then(() => reply(200, { status: made.payment_status })));
  }
  if (path === "/webhooks/stripe") {
    const event = verifiedEvent(body, request.headers["stripe-signature"]);
    if (event === null) return reply(400, { error: "wrong signature" });
    return inTransaction(pool, (db) => onEvent(db, steps, event).then(() => reply(200, {})));
  }
  const key = request.headers["idempotency-key"] ?? "";
  if (!/^[!-~]{1,255}$/.test(key)) return reply(400, { error: "expected an Idempotency-Key" });
  const { amount, reference } = await Promise.resolve(body)
    .then(JSON.parse)
    .catch(() => ({}));
  if (!Number.isInteger(amount) || amount <= 0 || amount > 99_999_999 || typeof reference !== "string")
    return reply(400, { error: "expected amount and reference" });
  // The id is the same for every retry. It is also the provider key, and the id of a new order.
  return inTransaction(pool, (db) => once(db, steps, { id: hashOf(key), path, amount, reference }));
}

async function inTransaction(pool, work) {
  const db = await pool.connect();
  try {
    await db.query("begin");
    const result = await work(db);
    await db.query(result.status === 422 ? "rollback" : "commit");
    db.release();
    return result;
  } catch (error) {
    // A connection with an error is closed, which also ends its transaction.
    db.release(error);
    throw error;
  }
}

async function once(db, steps, operation) {
  const { id, path, amount, reference } = operation;
  const fingerprint = hashOf(path, amount, reference);
  // A duplicate waits here until the first request has committed or failed.
  const claim = await db.query("insert into idempotency_keys values ($1, $2) on conflict do nothing", [
    id,
    fingerprint,
  ]);
  if (claim.rowCount === 0) {
    const [stored] = (await db.query("select * from idempotency_keys where id = $1", [id])).rows;
    return stored.fingerprint === fingerprint ? stored : reply(422, { error: "the key belongs to another request" });
  }
  const [, order] = /^\/orders\/([^/]+)\/refunds$/.exec(path) ?? [];
  const result = await (order === undefined ? checkOut(db, operation) : refund(db, steps, order, operation));
  await db.query("update idempotency_keys set status = $2, body = $3 where id = $1", [id, result.status, result.body]);
  return result;
}

async function checkOut(db, { id, path, amount, reference }) {
  const price = "line_items[0][price_data]";
  const membership = {
    mode: "subscription",
    [`${price}[recurring][interval]`]: "month",
    "subscription_data[metadata][order]": id,
  };
  const fields = {
    ...(path === "/memberships" ? membership : { mode: "payment" }),
    [`${price}[currency]`]: "usd",
    [`${price}[unit_amount]`]: amount,
    [`${price}[product_data][name]`]: reference,
    "line_items[0][quantity]": 1,
    client_reference_id: id,
    success_url: "https://shop.example/thanks?session={CHECKOUT_SESSION_ID}",
  };
  const { made, refusal } = await callStripe("POST", "checkout/sessions", fields, id);
  if (refusal) return reply(refusal.status, { error: refusal.message });
  await db.query("insert into orders values ($1, $2, $3, 'open')", [id, reference, amount]);
  return reply(201, { order: id, url: made.url });
}

async function refund(db, steps, order, { id, amount }) {
  const [paid] = (await db.query("select intent from orders where id = $1 and status = 'paid'", [order])).rows;
  if (paid === undefined) return reply(404, { error: "no such paid order" });
  const fields = { payment_intent: paid.intent, amount, "metadata[order]": order };
  const { made, refusal } = await callStripe("POST", "refunds", fields, id);
  if (refusal) return reply(refusal.status, { error: refusal.message });
  await recordRefund(db, steps, made);
  return reply(201, { refund: made.id, amount });
}
