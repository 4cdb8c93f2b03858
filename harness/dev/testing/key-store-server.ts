/**
 * A payment service with one transaction for each request, and a table of keys for each route.
 *
 * - `/right` is correct. `/hashed` is too, and stores its responses only under a hash.
 * - `/newest` keeps only its newest 20 keys, and `/roomy` its newest 5,000.
 * - `/receipts` also hashes its keys. Each retry writes another receipt, which has the response and a random token.
 */
import { createHash, randomBytes, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import pg from "pg";

const KEPT: Readonly<Record<string, number>> = { newest: 20, roomy: 5_000 };
const TABLES: Readonly<Record<string, string>> = {
  right: "alpha",
  hashed: "bravo",
  newest: "gamma",
  roomy: "delta",
  receipts: "omega",
};

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] }).on("error", () => undefined);
pool.on("connect", (db) => db.on("error", () => undefined));
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists payments (id uuid primary key, amount int);
  create table if not exists receipts (token text primary key, body text);
  ${Object.values(TABLES)
    .map((table) => `create table if not exists ${table} (name text primary key, at bigserial, body text);`)
    .join("")}`);

async function pay(db: pg.PoolClient, route: string, key: string): Promise<string> {
  const [table, kept] = [TABLES[route], KEPT[route]];
  const isHashed = route === "hashed" || route === "receipts";
  const name = isHashed ? createHash("sha256").update(`${route} ${key}`).digest("hex") : key;
  const id = randomUUID();
  const claim = `insert into ${table} (name, body) values ($1, $2) on conflict do nothing`;
  if ((await db.query(claim, [name, JSON.stringify({ id, state: "paid" })])).rowCount === 1)
    await db.query("insert into payments values ($1, 4999)", [id]);
  const [{ body }] = (await db.query(`select body from ${table} where name = $1`, [name])).rows;
  if (kept) await db.query(`delete from ${table} where at <= (select max(at) from ${table}) - ${kept}`);
  if (route === "receipts")
    await db.query("insert into receipts values ($1, $2)", [randomBytes(32).toString("hex"), body]);
  return body;
}

createServer(async (request, response) => {
  const [route, key] = [request.resume().url?.slice(1) ?? "", String(request.headers["idempotency-key"] ?? "")];
  response.setHeader("content-type", "application/json");
  if (request.method === "GET" || !key || !TABLES[route])
    return response.writeHead(route === "health" ? 200 : 404).end("{}");
  const db = await pool.connect();
  try {
    await db.query("begin");
    const body = await pay(db, route, key);
    await db.query("commit");
    db.release();
    return response.writeHead(201).end(body);
  } catch {
    db.release(true);
    return response.writeHead(500).end("{}");
  }
}).listen(Number(process.env["PORT"]), "127.0.0.1");
