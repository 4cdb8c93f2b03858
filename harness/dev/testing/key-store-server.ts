/**
 * A payment service with one transaction for each request, and a table of keys for each route.
 *
 * - `/right` is correct, and logs its latest five payments. `/hashed` is too, and stores its responses only under a hash.
 * - `/newest` keeps only its newest 20 keys, and `/roomy` its newest 5,000.
 * - `/counted` has that cap too, but counts its keys first.
 * - `/once` refuses a second payment, and so does `/shared`, which uses the table of `/right`.
 * - `/prepaid` spends a balance that lasts for one payment, and keeps only 20 keys.
 * - `/brief` spends that balance too, and forgets a key after five minutes.
 * - `/leaves` frees its key if the client has disconnected.
 * - `/cached` answers retries from a list of responses in Redis. `/announces` fills such a list, but never reads it.
 * - `/packed` is like `/cached`, but encodes its list. `/payouts` never trims its list, so it may be a queue.
 * - `/compares` and `/forgets` refuse another payload. `/forgets` keeps the fingerprint only in Redis.
 * - `/reloads` and `/guesses` cache each response in Redis. Without that cache, `/guesses` replays the newest payment.
 * - `/pooled` keeps all its keys in one Redis hash, which expires two days after the first. `/renews` extends that each time.
 * - `/objects` stores each payment in Redis under its id, and answers retries from there.
 * - `/receipts` also hashes its keys. Each retry writes another receipt, which has the response and a random token.
 * - `/signups` ignores its key, and has a unique name. `/members` has that too, but replays under a hash of its key and
 *   that name, so another name runs.
 */

import { createHash, randomBytes, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { createClient } from "@redis/client";
import pg from "pg";

const KEPT: Readonly<Record<string, number>> = { newest: 20, prepaid: 20, roomy: 5_000 };
const PREPAID = ["prepaid", "brief"];
const TABLES: Readonly<Record<string, string>> = {
  right: "alpha",
  hashed: "bravo",
  newest: "gamma",
  roomy: "delta",
  counted: "kappa",
  once: "lambda",
  shared: "alpha",
  prepaid: "eta",
  brief: "tau",
  leaves: "iota",
  objects: "rho",
  cached: "zeta",
  packed: "mu",
  payouts: "rho",
  compares: "chi",
  forgets: "psi",
  reloads: "pi",
  guesses: "phi",
  pooled: "nu",
  renews: "xi",
  announces: "epsilon",
  receipts: "omega",
  signups: "sigma",
  members: "theta",
};

const { REDIS_URL } = process.env;
const redis = REDIS_URL ? await createClient({ url: REDIS_URL }).on("error", console.error).connect() : undefined;
const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] }).on("error", () => undefined);
pool.on("connect", (db) => db.on("error", () => undefined));
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists payments (id uuid primary key, amount int);
  create table if not exists latest (at bigserial primary key, payment uuid unique);
  create table if not exists invoices (route text primary key);
  create table if not exists wallets (id int primary key, balance int);
  insert into wallets values (1, 5000) on conflict do nothing;
  create table if not exists receipts (token text primary key, body text);
  ${Object.values(TABLES)
    .map((table) => `create table if not exists ${table} (name text primary key, at bigserial, body text);`)
    .join("")}
  alter table chi add if not exists payload text;
  alter table psi add if not exists payload text;
  alter table tau add if not exists created_at timestamptz default now()`);

async function pay(db: pg.PoolClient, route: string, key: string): Promise<string | undefined> {
  const [table, kept] = [TABLES[route], KEPT[route]];
  const isHashed = route === "hashed" || route === "receipts";
  const name = isHashed ? createHash("sha256").update(`${route} ${key}`).digest("hex") : key;
  const id = randomUUID();
  if (route === "brief") await db.query("delete from tau where created_at < now() - interval '5 minutes'");
  const claim = `insert into ${table} (name, body) values ($1, $2) on conflict do nothing`;
  if ((await db.query(claim, [name, JSON.stringify({ id, state: "paid" })])).rowCount === 1) {
    const isSingle = route === "once" || route === "shared";
    if (isSingle && !(await db.query("insert into invoices values ($1) on conflict do nothing", [route])).rowCount)
      return undefined;
    const debit = "update wallets set balance = balance - 4999 where balance >= 4999";
    if (PREPAID.includes(route) && !(await db.query(debit)).rowCount) return undefined;
    await db.query("insert into payments values ($1, 4999)", [id]);
  }
  const choice = route === "guesses" ? "name = $1 or true order by at desc" : "name = $1";
  const [{ body }] = (await db.query(`select body from ${table} where ${choice}`, [name])).rows;
  if (route === "right" && body.includes(id))
    await db.query(
      "with added as (insert into latest (payment) values ($1) returning at) delete from latest where at <= (select at from added) - 5",
      [id],
    );
  if (kept) await db.query(`delete from ${table} where at <= (select max(at) from ${table}) - ${kept}`);
  if (route === "counted" && (await db.query(`select count(*) from ${table}`)).rows[0].count > 5_000)
    await db.query(`delete from ${table} where at = (select min(at) from ${table})`);
  if (route === "receipts")
    await db.query("insert into receipts values ($1, $2)", [randomBytes(32).toString("hex"), body]);
  return body;
}

async function register(db: pg.PoolClient, route: string, key: string, payload: string): Promise<string | undefined> {
  const mark =
    route === "members"
      ? createHash("md5")
          .update(key + payload)
          .digest("hex")
      : null;
  const insert = `insert into ${TABLES[route]} (name, body) values ($1, $2) on conflict do nothing`;
  const isNew = (await db.query(insert, [payload, mark])).rowCount === 1;
  const { rows } = await db.query(`select 1 from ${TABLES[route]} where body = $1`, [mark]);
  return isNew || rows.length > 0 ? payload : undefined;
}

async function storedObject(body: string): Promise<string> {
  return (await redis?.set(`payment:${JSON.parse(body).id}`, body, { NX: true, GET: true })) ?? body;
}

async function payInHash(route: string, key: string): Promise<string | null | undefined> {
  const id = randomUUID();
  if (await redis?.hSetNX(route, key, JSON.stringify({ id }))) {
    await redis?.expire(route, 172_800, route === "pooled" ? "NX" : undefined);
    await pool.query("insert into payments values ($1, 4999)", [id]);
  }
  return redis?.hGet(route, key);
}

async function announce(route: string, entry: string): Promise<void> {
  await redis?.lPush(route, entry);
  if (route !== "payouts") await redis?.lTrim(route, 0, 19);
}

async function payIfSame(route: string, key: string, payload: string): Promise<string | undefined> {
  const hash = createHash("sha256").update(payload).digest("hex");
  const known = await redis?.set(`${route}:${key}`, hash, { NX: true, GET: true, EX: 300 });
  if (known && known !== hash) return undefined;
  const [table, id] = [TABLES[route], randomUUID()];
  const claim = `with claim as (insert into ${table} (name, body, payload) values ($1, $2, $3) on conflict do nothing returning 1)
    insert into payments select $4, $5 from claim`;
  const fingerprint = route === "compares" ? payload : null;
  await pool.query(claim, [key, JSON.stringify({ id }), fingerprint, id, JSON.parse(payload).amount]);
  const [stored] = (await pool.query(`select * from ${table} where name = $1`, [key])).rows;
  if (stored.payload === fingerprint) return stored.body;
  await redis?.del(`${route}:${key}`);
  return undefined;
}

createServer(async (request, response) => {
  const [route, key] = [request.url?.slice(1) ?? "", String(request.headers["idempotency-key"] ?? "")];
  response.setHeader("content-type", "application/json");
  if (request.method === "GET" || !key || !TABLES[route])
    return response.writeHead(route === "health" ? 200 : 404).end("{}");
  const mark = createHash("md5").update(key).digest("hex");
  if (route === "pooled" || route === "renews") return response.writeHead(201).end(await payInHash(route, key));
  if (route === "compares" || route === "forgets") {
    const body = await payIfSame(route, key, await text(request));
    return response.writeHead(body ? 201 : 422).end(body ?? '{"error":"another payload"}');
  }
  const encoding = route === "packed" ? "base64" : "utf8";
  const latest = ["cached", "packed", "payouts"].includes(route)
    ? await redis?.lRange(route, 0, -1).catch(() => [])
    : [];
  const cached = latest?.map((one) => Buffer.from(one, encoding).toString()).find((one) => one.startsWith(mark));
  if (cached) return response.writeHead(201).end(cached.slice(mark.length));
  const hasCache = route === "reloads" || route === "guesses";
  const stored = hasCache && (await redis?.get(`${route}:${key}`).catch(() => null));
  if (stored) return response.writeHead(201).end(stored);
  const db = await pool.connect();
  try {
    await db.query("begin");
    const hasNames = route === "signups" || route === "members";
    const body = await (hasNames ? register(db, route, key, await text(request)) : pay(db, route, key));
    await db.query(body ? "commit" : "rollback");
    if (route === "leaves" && request.socket.destroyed) await db.query("delete from iota where name = $1", [key]);
    if (hasCache) await redis?.set(`${route}:${key}`, body ?? "", { EX: 300 });
    else if (route !== "objects")
      await announce(route, Buffer.from(mark + body).toString(encoding)).catch(console.error);
    const object = route === "objects" && body ? await storedObject(body) : body;
    db.release();
    if (!body && PREPAID.includes(route)) return response.writeHead(402).end('{"error":"the balance is too low"}');
    return response.writeHead(body ? 201 : 409).end(object ?? '{"error":"name taken"}');
  } catch {
    db.release(true);
    return response.writeHead(500).end("{}");
  }
}).listen(Number(process.env["PORT"]), "127.0.0.1");
