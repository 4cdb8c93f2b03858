/**
 * An order API that never creates a duplicate. `/orders` follows the `strict` contract. Every other route violates one
 * rule of that contract, and is named after the rule.
 */
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

const { PORT, DATABASE_URL, KEY_HEADER = "idempotency-key" } = process.env;

interface Reply {
  readonly status: number;
  readonly body: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists orders (id serial primary key, customer text, item text, amount numeric);
  create table if not exists keys (key text primary key, payload text, response json)`);

const refusal = (status: number): Reply => ({ status, body: { status }, headers: { "retry-after": "1" } });

async function respond({ url = "", headers }: IncomingMessage, sent: string): Promise<Reply> {
  const breaks = (promise: string): boolean => url === `/${promise}`;
  const given = headers[KEY_HEADER] ?? (breaks("missing") ? crypto.randomUUID() : "");
  if (!/^[!-~]{1,255}$/.test(String(given)) && !(breaks("malformed") && given)) return refusal(400);
  const key = `${breaks("scope") ? "" : headers.authorization} ${url} ${breaks("case") ? String(given).toLowerCase() : given}`;
  const { item, amount } = JSON.parse(sent);
  const payload = JSON.stringify([headers.authorization, item, breaks("rounding") ? Math.round(amount) : amount]);
  const store = (reply: Reply) => [key, payload, reply];
  const db = await pool.connect();
  try {
    await db.query("begin");
    const [{ mine }] = (await db.query("select pg_try_advisory_xact_lock(hashtext($1)) as mine", [key])).rows;
    const [stored] = (await db.query("select payload, response from keys where key = $1", [key])).rows;
    if (stored && stored.payload !== payload) return refusal(breaks("mismatch") ? 400 : 422);
    const kept = breaks("headers") ? {} : stored?.response.headers;
    if (stored) return { ...stored.response, headers: { ...kept, "idempotency-replayed": "true" } };
    if (!mine) return refusal(breaks("in-flight") ? 423 : breaks("throttle") ? 429 : 409);
    if (amount < 0 && breaks("validation")) return refusal(400);
    const reply = amount < 0 ? refusal(400) : await order(db, [headers.authorization, item, amount]);
    await db.query("insert into keys values ($1, $2, $3)", store(reply));
    await db.query("commit");
    return reply;
  } catch {
    await db.query("rollback");
    if (breaks("failure")) await db.query("insert into keys values ($1, $2, $3)", store(refusal(500)));
    return refusal(500);
  } finally {
    await db.query("rollback").finally(() => db.release());
  }
}

async function order(db: pg.PoolClient, values: unknown[]): Promise<Reply> {
  const [row] = (
    await db.query("insert into orders (customer, item, amount) values ($1, $2, $3) returning id, item", values)
  ).rows;
  return { status: 201, body: row, headers: { location: `/orders/${row.id}` } };
}

createServer(async (request, response) => {
  const isHealth = request.method === "GET";
  const reply = isHealth
    ? { status: 200, body: {} }
    : await respond(request, await text(request)).catch(() => refusal(500));
  response
    .writeHead(reply.status, { "content-type": "application/json", ...reply.headers })
    .end(JSON.stringify(reply.body));
}).listen(Number(PORT), "127.0.0.1");
