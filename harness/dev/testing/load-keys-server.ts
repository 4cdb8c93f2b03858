/**
 * Each route `POST /<name>` stores a payment under its key. The name chooses a defect that only the responses of a load
 * show: `stuck`, `loose`, `mixed`, or `cached`. Any other name is correct, and `lenient` does not compare its unused field.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "@redis/client";
import pg from "pg";

const { PORT, DATABASE_URL, REDIS_URL } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on("error", () => undefined);
const redis = REDIS_URL
  ? await createClient({ url: REDIS_URL })
      .on("error", () => undefined)
      .connect()
  : undefined;
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists payments (id serial primary key, amount int not null);
  create table if not exists idempotency_keys (key text primary key, payload text not null, response jsonb)`);

type Reply = readonly [status: number, body: unknown];
const BUSY: Reply = [409, { error: "busy" }];
let [newest, running]: [Reply, number] = [BUSY, 0];

async function pay(route: string, key: string, body: { amount: number }): Promise<Reply> {
  const payload = route === "lenient" ? String(body.amount) : JSON.stringify(body);
  const claim = "insert into idempotency_keys values ($1, $2) on conflict do nothing";
  if ((await pool.query(claim, [key, payload])).rowCount === 1 || route !== "stuck")
    await pool.query(
      `with open as (select from idempotency_keys where key = $1 and payload = $2 and response is null for update),
       paid as (insert into payments (amount) select $3 from open returning *)
       update idempotency_keys set response = to_jsonb(paid) from paid where key = $1`,
      [key, payload, body.amount],
    );
  const [row] = (await pool.query("select * from idempotency_keys where key = $1", [key])).rows;
  if (row.payload !== payload && route !== "loose") return [422, { error: "key_reused" }];
  return row.response ? [201, row.response] : BUSY;
}

/** Keeps its response in a variable that all requests share. */
async function payMixed(key: string, body: { amount: number }): Promise<Reply> {
  const own = await pay("mixed", key, body);
  if (own[0] !== 201) return own;
  newest = own;
  running += 1;
  await sleep(300);
  const isAlone = running === 1;
  running -= 1;
  return isAlone ? own : newest;
}

/** Keeps its keys only in Redis. */
async function payCached(key: string, body: { amount: number }): Promise<Reply> {
  const stored = await redis?.set(key, "", { NX: true, GET: true, EX: 3_600 });
  if (typeof stored === "string")
    return stored === "" ? BUSY : JSON.parse(stored).amount === body.amount ? [201, JSON.parse(stored)] : [422, {}];
  const [row] = (await pool.query("insert into payments (amount) values ($1) returning *", [body.amount])).rows;
  await redis?.set(key, JSON.stringify(row), { EX: 3_600 });
  return [201, row];
}

createServer(async (request, response) => {
  const [route, key] = [request.url?.slice(1) ?? "", String(request.headers["idempotency-key"])];
  const answer = async (): Promise<Reply> => {
    if (request.method !== "POST") return [200, {}];
    const body = (await json(request)) as { amount: number };
    return route === "mixed" ? payMixed(key, body) : route === "cached" ? payCached(key, body) : pay(route, key, body);
  };
  const [status, body] = await answer().catch((): Reply => [500, { error: "internal" }]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(PORT), "127.0.0.1");
