// Orders with idempotency keys. One transaction writes the key, the order, and the response. Redis only caches replays.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { createClient } from "@redis/client";
import { pool } from "./database.mjs";

const callers = { "Bearer alice-token": "alice", "Bearer bob-token": "bob" };
const cache = createClient({ url: process.env.REDIS_URL, disableOfflineQueue: true }).on("error", () => undefined);
await cache.connect();

createServer(async (request, response) => {
  const [status, body] = await handle(request).catch((error) => {
    console.error(error.message);
    return refusal(500, "something failed, please try again");
  });
  response.writeHead(status, { "content-type": "application/json" }).end(body);
}).listen(Number(process.env.PORT));

async function handle(request) {
  if (request.url === "/health") return [200, "{}"];
  if (request.method !== "POST" || request.url.split("?")[0] !== "/orders") return refusal(404, "not found");
  const caller = callers[request.headers.authorization];
  if (caller === undefined) return refusal(401, "unknown caller");
  const key = request.headers["idempotency-key"] ?? "";
  if (!/^[!-~]{1,255}$/.test(key)) return refusal(400, "expected an Idempotency-Key");
  const { amount, reference } = (await json(request).catch(() => null)) ?? {};
  if (!Number.isSafeInteger(amount) || amount <= 0 || typeof reference !== "string")
    return refusal(400, "expected amount and reference");

  const fingerprint = JSON.stringify([amount, reference]);
  const cached = JSON.parse(await cache.get(`${caller}:${key}`).catch(() => null));
  const record = cached ?? (await order({ caller, key, fingerprint, amount, reference }));
  if (cached === null) await cache.set(`${caller}:${key}`, JSON.stringify(record), { EX: 3600 }).catch(() => undefined);
  return record.fingerprint === fingerprint ? [201, record.response] : refusal(422, "the key has another request");
}

async function order({ caller, key, fingerprint, amount, reference }) {
  const client = await pool.connect();
  let failure;
  try {
    await client.query("begin");
    // A duplicate waits here until the first request has committed or failed.
    const claim = await client.query(
      "insert into idempotency_keys (caller, key, fingerprint) values ($1, $2, $3) on conflict do nothing",
      [caller, key, fingerprint],
    );
    if (claim.rowCount === 1) {
      const { rows } = await client.query(
        "insert into orders (caller, reference, amount) values ($1, $2, $3) returning id",
        [caller, reference, amount],
      );
      await client.query("insert into outbox values ($1)", [rows[0].id]);
      await client.query("update idempotency_keys set response = $3 where caller = $1 and key = $2", [
        caller,
        key,
        JSON.stringify({ id: rows[0].id, amount, reference }),
      ]);
    }
    const { rows } = await client.query(
      "select fingerprint, response from idempotency_keys where caller = $1 and key = $2",
      [caller, key],
    );
    await client.query("commit");
    return rows[0];
  } catch (error) {
    failure = error;
    throw error;
  } finally {
    // A connection with an error is closed, which also ends its transaction.
    client.release(failure);
  }
}

function refusal(status, error) {
  return [status, JSON.stringify({ error })];
}
