/**
 * A shop with orders, captures, and signed webhooks, on PostgreSQL. Each order adds its amount to the customer's
 * balance. `FLAW` selects a write that retries wrongly repeat: `order`, `balance`, `capture`, or `hook`. The bug
 * appears only after the load test has begun.
 */
import { createHmac, randomUUID } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

const { PORT, DATABASE_URL, FLAW = "" } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 6 });
pool.on("error", () => undefined);
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists idempotency_keys (key text primary key, request text, response text);
  create table if not exists orders (id uuid primary key, reference text, amount numeric, note text);
  create table if not exists accounts (id text primary key, balance numeric);
  create table if not exists payments (id uuid primary key, amount numeric, state text);
  create table if not exists captures (id uuid primary key, payment_id uuid);
  create table if not exists refunds (id uuid primary key, reference text, amount numeric);
  insert into accounts select 'token-of-' || n, 0 from generate_series(1, 100) n on conflict do nothing`);
let isUnderLoad = false;

type Response = readonly [status: number, body: object];

createServer((request, response) => {
  void respond(request)
    .catch((error: Error): Response => [500, { error: error.message }])
    .then(([status, body]) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body)),
    );
}).listen(Number(PORT), "127.0.0.1");

async function respond(request: IncomingMessage): Promise<Response> {
  const { url = "", headers, method } = request;
  if (method === "GET") return [url === "/health" ? 200 : 404, {}];
  const sent = await text(request);
  const body = JSON.parse(sent || "{}");
  const token = headers.authorization?.slice("Bearer ".length) ?? "";
  isUnderLoad ||= /-w\d{7}/.test(sent);
  process.stdout.write(`${url} ${token} ${sent}\n`);
  if (typeof (body.amount ?? 0) !== "number") return [400, { error: "the amount is no number" }];
  if (url === "/hooks") {
    const signature = `sha256=${createHmac("sha256", "secret-of-the-sender").update(sent).digest("hex")}`;
    if (headers["x-hub-signature-256"] !== signature || token !== "") return [401, {}];
    return once(body.id, sent, "", async (client, isNew) => {
      if (repeats(isNew, "hook"))
        await client.query("insert into refunds values ($1, $2, $3)", [randomUUID(), body.reference, body.amount]);
    }).then(({ isNew }) => [isNew ? 202 : 200, { isNew }]);
  }
  if (!token.startsWith("token-of-")) return [401, {}];
  const id = randomUUID();
  if (url === "/payments") {
    await pool.query("insert into payments values ($1, $2, 'open')", [id, body.amount]);
    return [201, { id }];
  }
  const payment = /^\/payments\/(.+)\/capture$/.exec(url)?.[1];
  const made = JSON.stringify({ id, amount: body.amount });
  const { stored } = await once(String(headers["idempotency-key"]), url + sent, made, async (client, isNew) => {
    if (payment !== undefined) {
      if (repeats(isNew, "capture")) await client.query("insert into captures values ($1, $2)", [id, payment]);
      if (isNew) await client.query("update payments set state = 'captured' where id = $1", [payment]);
      return;
    }
    if (repeats(isNew, "order"))
      await client.query("insert into orders values ($1, $2, $3, $4)", [id, body.reference, body.amount, body.note]);
    if (repeats(isNew, "balance"))
      await client.query("update accounts set balance = balance + $2 where id = $1", [token, body.amount]);
  });
  return stored === null ? [422, { error: "the key was used for another request" }] : [201, JSON.parse(stored)];
}

function repeats(isNew: boolean, flaw: string): boolean {
  return isNew || (isUnderLoad && FLAW === flaw);
}

/** Runs `work` under a key. The result's `stored` is the first response, or null if another request owns the key. */
async function once(
  key: string,
  request: string,
  response: string,
  work: (client: pg.PoolClient, isNew: boolean) => Promise<void>,
) {
  const client = await pool.connect();
  try {
    await client.query("begin");
    const claim = "insert into idempotency_keys values ($1, $2, $3) on conflict do nothing";
    const isNew = (await client.query(claim, [key, request, response])).rowCount === 1;
    const [first] = (await client.query("select request, response from idempotency_keys where key = $1", [key])).rows;
    if (first.request === request) await work(client, isNew);
    await client.query("commit");
    client.release();
    return { isNew, stored: first.request === request ? String(first.response) : null };
  } catch (error) {
    client.release(true);
    throw error;
  }
}
