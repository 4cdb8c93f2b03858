// Orders with idempotency keys, in Express. The key, the order, and the response are written in one transaction.
import { createHash } from "node:crypto";
import express from "express";
import pg from "pg";

const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  max: 20,
  // If this process is paused, the database ends its transaction, and a retry can continue.
  options: "-c idle_in_transaction_session_timeout=1000",
});
// Without these listeners a lost connection ends the process: the first is for idle connections, the second for those of
// a request. The next query gets another connection.
pool.on("error", () => undefined);
pool.on("connect", (client) => client.on("error", () => undefined));
const callers = { "Bearer alice-token": "alice", "Bearer bob-token": "bob" };

const app = express();
app.get("/health", (_request, response) => response.json({ ok: true }));
app.post("/orders", express.json(), async (request, response) => {
  const caller = callers[request.get("authorization")];
  if (caller === undefined) return response.status(401).json({ error: "unknown caller" });
  const key = request.get("idempotency-key") ?? "";
  if (!/^[!-~]{1,255}$/.test(key)) return response.status(400).json({ error: "expected an Idempotency-Key" });
  const { amount, currency, reference } = request.body ?? {};
  const isValid =
    Number.isSafeInteger(amount) && amount > 0 && /^[a-z]{3}$/.test(currency) && typeof reference === "string";
  if (!isValid) return response.status(400).json({ error: "expected amount, currency, and reference" });

  const fingerprint = createHash("sha256")
    .update(JSON.stringify([amount, currency, reference]))
    .digest("hex");
  const client = await pool.connect();
  let failure;
  try {
    await client.query("begin");
    await client.query("delete from idempotency_keys where caller = $1 and key = $2 and expires_at < now()", [
      caller,
      key,
    ]);
    // A duplicate waits here until the first request has committed or failed.
    const claim = await client.query(
      "insert into idempotency_keys (caller, key, fingerprint) values ($1, $2, $3) on conflict do nothing",
      [caller, key, fingerprint],
    );
    if (claim.rowCount === 0) {
      const { rows } = await client.query(
        "select fingerprint, answer from idempotency_keys where caller = $1 and key = $2",
        [caller, key],
      );
      await client.query("commit");
      if (rows[0].fingerprint !== fingerprint)
        return response.status(422).json({ error: "the key belongs to another request" });
      return response.status(201).set("idempotency-replayed", "true").type("json").send(rows[0].answer);
    }
    const { rows } = await client.query(
      "insert into orders (caller, reference, amount, currency) values ($1, $2, $3, $4) returning id",
      [caller, reference, amount, currency],
    );
    const answer = JSON.stringify({ id: rows[0].id, amount, currency, reference });
    await client.query("update idempotency_keys set answer = $3 where caller = $1 and key = $2", [caller, key, answer]);
    await client.query("commit");
    return response.status(201).type("json").send(answer);
  } catch (error) {
    failure = error;
    throw error;
  } finally {
    // A connection with an error is closed, which also ends its transaction.
    client.release(failure);
  }
});
app.use((error, _request, response, _next) => {
  response
    .status(error.status ?? 500)
    .json({ error: error.status ? error.message : "something failed, please try again" });
});

// Replicas start at the same time, and only one of them may create the tables.
await pool.query(`
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists orders (
    id bigint generated always as identity primary key, caller text not null, reference text not null,
    amount bigint not null, currency text not null);
  create table if not exists idempotency_keys (
    caller text, key text, fingerprint text not null, answer text,
    expires_at timestamptz not null default now() + interval '24 hours', primary key (caller, key));
  commit`);
app.listen(Number(process.env.PORT), "127.0.0.1");
