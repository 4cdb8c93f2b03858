// The code that all webhook receivers here share. It checks the signature, reads the message, and responds. `receive`
// does the work, and its message is acknowledged when it returns.
import { createHmac } from "node:crypto";
import { createServer } from "node:http";
import pg from "pg";

const SECRET = "secret-of-the-sender";
/** An older signature may come from a recorded request that an attacker sends again. */
const SIGNED_SECONDS_MAX = 300;

const TABLES = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists inbox (id text primary key, received_at timestamptz not null default now());
  create table if not exists payments (id bigint generated always as identity primary key, reference text, amount int);
  commit`;

export async function serve(receive) {
  const pool = new pg.Pool({
    connectionString: process.env.DATABASE_URL,
    max: 20,
    // If this process is paused, the database ends its transaction, and the next delivery can continue.
    options: "-c idle_in_transaction_session_timeout=1000",
  });
  // A connection can end between two queries. The next query fails, or gets another connection.
  pool.on("connect", (client) => client.on("error", () => undefined));
  pool.on("error", () => undefined);
  await pool.query(TABLES);
  const server = createServer(async (request, response) => {
    const answer = (status, error) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(error ? { error } : {}));
    if (request.url === "/health") return answer(200);
    try {
      const body = await textOf(request);
      if (!isSigned(request.headers, body)) return answer(401, "the signature is missing, wrong, or too old");
      await receive(pool, JSON.parse(body), request.url);
      return answer(200);
    } catch (error) {
      console.error(error);
      return answer(500, "something failed, please deliver the message again");
    }
  });
  server.listen(Number(process.env.PORT), "127.0.0.1");
}

async function textOf(request) {
  const parts = [];
  for await (const part of request) parts.push(part);
  return Buffer.concat(parts).toString("utf8");
}

/** As the Standard Webhooks specification says. */
function isSigned(headers, body) {
  const time = headers["webhook-timestamp"];
  const text = `${headers["webhook-id"]}.${time}.${body}`;
  const signature = `v1,${createHmac("sha256", SECRET).update(text).digest("base64")}`;
  return headers["webhook-signature"] === signature && Math.abs(Date.now() / 1000 - Number(time)) <= SIGNED_SECONDS_MAX;
}

/** Runs the work in one transaction. */
export async function inTransaction(pool, work) {
  const client = await pool.connect();
  let failure;
  try {
    await client.query("begin");
    const result = await work(client);
    await client.query("commit");
    return result;
  } catch (error) {
    failure = error;
    throw error;
  } finally {
    // A connection with an error is closed, which also ends its transaction.
    client.release(failure);
  }
}
