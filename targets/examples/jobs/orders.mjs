// The API of the three examples for Node.js: one transaction writes the key, the order, and the response.
import { createHash } from "node:crypto";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const CALLERS = { "Bearer alice-token": "alice", "Bearer bob-token": "bob" };

export const SCHEMA = `
  create table orders (id uuid primary key default gen_random_uuid(), caller text, reference text, amount int);
  create table idempotency_keys (caller text, key text, fingerprint text, body text, primary key (caller, key));`;

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  // If this process is paused, the database ends its transaction, and another process can continue.
  options: "-c idle_in_transaction_session_timeout=2000",
});
// A lost connection also fails its next statement, which is where it is handled.
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));

/** `inTransaction(client, order)` and `afterCommit(order)` run only for a new order. */
export function serveOrders(hooks) {
  createServer(async (request, response) => {
    const { status, body } = await handle(request, hooks).catch(() => refusal(500, "please try again"));
    response.writeHead(status, { "content-type": "application/json" }).end(body);
  }).listen(Number(process.env.PORT), "127.0.0.1");
}

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query("begin");
    const result = await work(client);
    await client.query("commit");
    client.release();
    return result;
  } catch (error) {
    // This closes the connection, which also ends its transaction.
    client.release(error);
    throw error;
  }
}

export async function repeat(pauseMs, work) {
  for (;;) {
    await work().catch((error) => console.error(error.message));
    await sleep(pauseMs);
  }
}

async function handle(request, { inTransaction, afterCommit }) {
  if (request.url === "/health") return { status: 200, body: "{}" };
  if (request.method !== "POST" || request.url.split("?")[0] !== "/orders") return refusal(404, "not found");
  const caller = CALLERS[request.headers.authorization];
  if (caller === undefined) return refusal(401, "unknown caller");
  const key = request.headers["idempotency-key"] ?? "";
  if (!/^[!-~]{1,255}$/.test(key)) return refusal(400, "expected an Idempotency-Key");
  const { amount, reference } = (await json(request).catch(() => null)) ?? {};
  if (!Number.isInteger(amount) || amount <= 0 || amount > 99_999_999 || typeof reference !== "string")
    return refusal(400, "expected amount and reference");
  const result = await transaction((client) => once(client, { caller, key, amount, reference }, inTransaction));
  if (result.order) afterCommit?.(result.order);
  return result;
}

async function once(client, { caller, key, amount, reference }, inTransaction) {
  const fingerprint = createHash("sha256").update(`${amount} ${reference}`).digest("hex");
  const where = "where caller = $1 and key = $2";
  // A duplicate waits here until the first request has committed or failed.
  const claim = "insert into idempotency_keys values ($1, $2, $3) on conflict do nothing";
  if ((await client.query(claim, [caller, key, fingerprint])).rowCount === 0) {
    const [stored] = (await client.query(`select * from idempotency_keys ${where}`, [caller, key])).rows;
    if (stored.fingerprint !== fingerprint) return refusal(422, "the key belongs to another request");
    return { status: 201, body: stored.body };
  }
  const insert = "insert into orders (caller, reference, amount) values ($1, $2, $3) returning id, reference, amount";
  const [order] = (await client.query(insert, [caller, reference, amount])).rows;
  await inTransaction?.(client, order);
  const body = JSON.stringify(order);
  await client.query(`update idempotency_keys set body = $3 ${where}`, [caller, key, body]);
  return { status: 201, body, order };
}

function refusal(status, error) {
  return { status, body: JSON.stringify({ error }) };
}
