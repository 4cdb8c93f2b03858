/**
 * A service for a bench. Each route stores its key differently, and no table or column name reveals where. A timer
 * polls the database in the background. `BROKEN` duplicates every seventh order.
 */
import { createHmac } from "node:crypto";
import { createClient } from "@redis/client";
import Fastify, { type FastifyRequest } from "fastify";
import pg from "pg";

const { PORT, DATABASE_URL, REDIS_URL = "", BROKEN } = process.env;
const POLL_MS = 20;
const SCHEMA = `
  select pg_advisory_xact_lock(1);
  create table if not exists orders (id serial primary key, item text, amount int);
  create table if not exists notes (id serial primary key, ticket text unique, item text);
  create table if not exists "Marks" (id serial primary key, mark text unique, made int);
  create table if not exists stubs (stub text primary key, made int);
  create or replace function linger() returns trigger language plpgsql as 'begin perform pg_sleep(0.03); return new; end';
  create or replace trigger linger after insert on "Marks" for each row execute function linger()`;

type Database = pg.Pool | pg.PoolClient;

const pool = new pg.Pool({ connectionString: DATABASE_URL });
const redis = await createClient({ url: REDIS_URL }).connect();
const app = Fastify();
await pool.query(SCHEMA);

app.get("/health", async () => ({}));

/** This route stores only an HMAC of the key. The claim takes 30 ms, and the result is saved by the claim's row id. */
app.post("/orders", async (request) => {
  const mark = createHmac("sha256", "pepper").update(keyOf(request)).digest("hex");
  const claim = await cellOf(pool, `insert into "Marks" (mark) values ($1) on conflict do nothing returning id`, mark);
  if (claim === undefined) return { id: await cellOf(pool, `select made from "Marks" where mark = $1`, mark) };
  const id = await order(pool, request);
  if (BROKEN && claim > 40 && claim % 7 === 0) await order(pool, request);
  await pool.query(`update "Marks" set made = $1 where id = $2`, [id, claim]);
  return { id };
});

/** This route stores the idempotency key in the business row itself, in the column `ticket`. */
app.post("/notes", async (request) => {
  const ticket = keyOf(request);
  const insert = "insert into notes (ticket, item) values ($1, $2) returning id";
  const known = await cellOf(pool, "select id from notes where ticket = $1", ticket);
  return { id: known ?? (await cellOf(pool, insert, ticket, itemOf(request))) };
});

app.post("/tips", async (request) => {
  const name = `seen:${keyOf(request)}`;
  if ((await redis.set(name, "0", { NX: true, EX: 3_600 })) === null) return { id: Number(await redis.get(name)) };
  const id = await order(pool, request);
  await redis.set(name, String(id), { EX: 3_600 });
  return { id };
});

/**
 * On this route the idempotency key is optional. The route inserts it in the order's transaction, inside a savepoint.
 */
app.post("/gifts", (request) =>
  inTransaction(async (client) => {
    const stub = request.headers["idempotency-key"];
    if (stub === undefined) return { id: await order(client, request) };
    await client.query("savepoint claim");
    const { rowCount } = await client.query("insert into stubs (stub) values ($1) on conflict do nothing", [stub]);
    await client.query("release savepoint claim");
    if (rowCount === 0) return { id: await cellOf(client, "select made from stubs where stub = $1", stub) };
    const id = await order(client, request);
    await client.query("update stubs set made = $1 where stub = $2", [id, stub]);
    return { id };
  }),
);

await app.listen({ port: Number(PORT), host: "127.0.0.1" });
setInterval(() => void inTransaction((client) => client.query("select from orders where id < 0")), POLL_MS);

function keyOf({ headers }: FastifyRequest): string {
  const key = headers["idempotency-key"];
  if (typeof key !== "string") throw Object.assign(new Error("send a key"), { statusCode: 400 });
  return key;
}

function itemOf({ body }: FastifyRequest): string {
  return (body as { item: string }).item;
}

function order(database: Database, request: FastifyRequest): Promise<number | undefined> {
  return cellOf(database, "insert into orders (item, amount) values ($1, 1999) returning id", itemOf(request));
}

async function cellOf(database: Database, text: string, ...values: unknown[]): Promise<number | undefined> {
  return (await database.query<[number]>({ text, values, rowMode: "array" })).rows[0]?.[0];
}

async function inTransaction<Result>(work: (client: pg.PoolClient) => Promise<Result>): Promise<Result> {
  const client = await pool.connect();
  try {
    await client.query("begin");
    const result = await work(client);
    await client.query("commit");
    return result;
  } finally {
    client.release();
  }
}
