/**
 * A service with many writes that are not effects: a request log, a rate counter, a session, and the rows of a
 * background job. A failed request leaves an order with the status `failed`. Each path except /orders has one defect.
 */
import { createHash, randomUUID } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const TABLES = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists replies (name text primary key, digest text, reply text);
  create table if not exists orders (id uuid primary key, reference text, amount int, status text, card text);
  create table if not exists order_lines (id serial primary key, order_id uuid, quantity int);
  create table if not exists accounts (name text primary key, balance numeric, version int, updated_at timestamptz);
  create table if not exists quotas (name text primary key, used int);
  create table if not exists traffic (id serial primary key, name text, path text, body text);
  create table if not exists sessions (id uuid primary key, name text);
  create table if not exists search_index (id serial primary key, reference text, source text);
  insert into accounts values ('shop', 0, 0, now()) on conflict do nothing;
  insert into quotas values ('shop', 0) on conflict do nothing;
  commit`;
/**
 * The background job adds one index row per order id. So its timing does not change the row count, even if two orders
 * share a reference.
 */
const INDEX = `
  insert into search_index (reference, source)
  select reference, md5(id::text) from orders where md5(id::text) not in (select source from search_index)`;
const CREDIT = "update accounts set balance = balance + $1, version = version + 1, updated_at = clock_timestamp()";

interface Order {
  readonly reference: string;
  readonly amount: number;
  readonly card: string;
}

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("connect", (client) => client.on("error", () => undefined));
pool.on("error", () => undefined);
await pool.query(TABLES);
setInterval(() => pool.query(INDEX).catch(() => undefined), 300);

createServer(async (request, response) => {
  const [status, body] = request.url === "/health" ? [200, "{}"] : await handle(request).catch(() => [500, "{}"]);
  response.writeHead(Number(status), { "content-type": "application/json" }).end(body);
}).listen(Number(process.env["PORT"]), "127.0.0.1");

async function handle(request: IncomingMessage): Promise<readonly [number, string]> {
  const order = (await json(request)) as Order;
  const key = `${request.url} ${request.headers["idempotency-key"]}`;
  await pool.query("insert into traffic (name, path, body) values ($1, $2, $3)", [key, request.url, order]);
  if (order.amount < 0) {
    await pool.query("insert into orders values ($1, $2, $3, 'failed')", [randomUUID(), order.reference, order.amount]);
    return [400, '{"error":"negative amount"}'];
  }
  const client = await pool.connect();
  try {
    await client.query("begin");
    const reply = await execute(client, request.url ?? "", key, order);
    await client.query("commit");
    client.release();
    return [201, reply];
  } catch (error) {
    client.release(true);
    throw error;
  }
}

async function execute(client: pg.PoolClient, path: string, key: string, order: Order): Promise<string> {
  await client.query("update quotas set used = used + 1");
  await client.query("insert into sessions values ($1, $2)", [randomUUID(), key]);
  // The idempotency table is hard to recognise: it is called `replies`, and stores only a hash of the key.
  const name = createHash("sha256").update(key).digest("hex");
  const { rows } = await client.query<{ reply: string }>("select reply from replies where name = $1", [name]);
  const [stored] = path === "/ignores-keys" ? [] : rows;
  if (stored === undefined || path === "/credits-retries") await client.query(CREDIT, [order.amount]);
  if (stored !== undefined) return stored.reply;
  const id = randomUUID();
  await client.query("insert into orders values ($1, $2, $3, 'paid', $4)", [
    id,
    order.reference,
    order.amount,
    order.card,
  ]);
  await client.query("insert into order_lines (order_id, quantity) values ($1, 1), ($1, 2)", [id]);
  const reply = JSON.stringify({ id });
  await client.query("insert into replies values ($1, '', $2) on conflict do nothing", [name, reply]);
  return reply;
}
