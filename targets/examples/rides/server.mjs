// A correct service that pays for rides from a prepaid balance. A request leases its key, and then books the ride.
// `BUG=<column>` switches on the bug that docs/start/scorecard.md shows for that column of the scorecard.
import { randomUUID } from "node:crypto";
import Fastify from "fastify";
import pg from "pg";

const { BUG } = process.env;
const refusal = (statusCode, message) => Object.assign(new Error(message), { statusCode });
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
const one = async (db, sql, ...values) => (await db.query(sql, values)).rows[0];

await pool.query(`
  select pg_advisory_xact_lock(1);
  create table if not exists accounts (rider text primary key, balance int);
  create table if not exists rides (id serial primary key, rider text, amount int);
  create table if not exists idempotency_keys (
    key text primary key, payload text, token text, response json,
    locked_until timestamptz default now() + interval '30 s', created_at timestamptz default now());
  insert into accounts values ('ann', 1000), ('ben', 1000) on conflict do nothing`);

const app = Fastify();
app.get("/health", async () => ({}));

app.post("/rides", async ({ headers: { authorization, "idempotency-key": sent }, body: { amount } }) => {
  const rider = /^Bearer (ann|ben)-token$/.exec(authorization)?.[1];
  if (!rider) throw refusal(401, "expected a token");
  if (!sent || !Number.isInteger(amount) || amount <= 0) throw refusal(400, "expected a key and an amount");
  const lease = { key: BUG === "user" ? sent : `${rider}:${sent}`, token: randomUUID() };
  const stored = await claim(lease, JSON.stringify({ amount }));
  if (stored) return stored;
  try {
    return await transaction(async (db) => {
      const ride = await book(db, rider, amount);
      await complete(BUG === "errors" ? pool : db, lease, ride);
      return ride;
    });
  } catch (error) {
    await release(lease);
    throw error;
  }
});

/** Returns the response of a finished request, or null if this request now holds the lease. */
async function claim({ key, token }, payload) {
  const insert = "insert into idempotency_keys values ($1, $2, $3) on conflict do nothing returning key";
  if (await one(pool, insert, key, payload, token)) return null;
  const first = await one(pool, "select payload, response from idempotency_keys where key = $1", key);
  if (first && first.payload !== payload && BUG !== "payload") throw refusal(422, "this key has another payload");
  if (first?.response) return first.response;
  if (BUG === "at-once") return null;
  const takeover = `update idempotency_keys set token = $2, locked_until = now() + interval '30 s'
    where key = $1 and response is null and locked_until <= now() returning key`;
  if (BUG !== "crash" && (await one(pool, takeover, key, token))) return null;
  throw refusal(409, "this request is in progress");
}

async function book(db, rider, amount) {
  const lock = BUG === "races" ? "" : "for update";
  const { balance } = await one(db, `select balance from accounts where rider = $1 ${lock}`, rider);
  if (balance < amount) throw refusal(402, "the balance is too low");
  await one(db, "update accounts set balance = balance - $2 where rider = $1", rider, amount);
  return await one(db, "insert into rides (rider, amount) values ($1, $2) returning *", rider, amount);
}

/** The fencing token stops a request that has lost its lease. It would also hide the bug `at-once`. */
async function complete(db, { key, token }, ride) {
  const update = "update idempotency_keys set response = $2 where key = $1";
  if (BUG === "retry") await one(db, "delete from idempotency_keys where key = $1", key);
  else if (BUG === "lease" || BUG === "at-once") await one(db, update, key, ride);
  else if (!(await one(db, `${update} and token = $3 returning key`, key, ride, token)))
    throw refusal(409, "a retry has taken over");
}

function release({ key, token }) {
  return one(pool, "delete from idempotency_keys where key = $1 and token = $2 and response is null", key, token);
}

function cleanUp() {
  const isOld = BUG === "expiry" ? "locked_until < now()" : "created_at < now() - interval '7 days'";
  return one(pool, `delete from idempotency_keys where response is not null and ${isOld}`);
}

async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query("begin");
    const result = await work(db);
    await db.query("commit");
    db.release();
    return result;
  } catch (error) {
    db.release(true);
    throw error;
  }
}

setInterval(() => cleanUp().catch((error) => console.error(error.message)), 200);
await app.listen({ port: Number(process.env.PORT), host: "127.0.0.1" });
