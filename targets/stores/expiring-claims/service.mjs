// Orders with a claim beside them, as a middleware keeps it. The order has the key too, so a second execution adds nothing.
// The claim decides only how long a retry must wait after its first request was lost.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";
import { inRedis, inRow } from "./claims.mjs";

/**
 * `store`: `row` or `redis`. `expiresMs`: the expiry in the claim, or null for none. `leaseMs`: a retry takes over a claim that
 * is this old. `waitStatus`: the status for a duplicate in flight.
 */
export async function serve({ store = "row", expiresMs = null, leaseMs = null, waitStatus = 409 }) {
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
  pool.on("error", () => undefined);
  pool.on("connect", (client) => client.on("error", () => undefined));
  await pool.query(`select pg_advisory_xact_lock(1);
    create table if not exists orders (id uuid primary key default gen_random_uuid(), key text unique, reference text, amount int);
    create table if not exists claims (key text primary key, is_done boolean, claimed_at timestamptz, expires_at timestamptz)`);
  const claims = await (store === "redis" ? inRedis : inRow)({ pool, expiresMs, leaseMs });

  async function order(key, { reference, amount }) {
    const state = await claims.claim(key);
    if (state === "taken") return [waitStatus, { status: "processing" }];
    if (state === "mine") {
      const insert = "insert into orders (key, reference, amount) values ($1, $2, $3) on conflict do nothing";
      await pool.query(insert, [key, reference, amount]);
      await claims.complete(key);
    }
    const { rows } = await pool.query("select id, reference, amount from orders where key = $1", [key]);
    return [201, { ...rows[0], status: "done" }];
  }

  async function respond(request) {
    if (request.method === "GET") return [200, {}];
    const key = request.headers["idempotency-key"];
    return key ? order(key, await json(request)) : [400, { error: "expected an Idempotency-Key" }];
  }

  createServer(async (request, response) => {
    const [status, body] = await respond(request).catch(() => [500, { error: "internal error" }]);
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  }).listen(Number(process.env.PORT), "127.0.0.1");
}
