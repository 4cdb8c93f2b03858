/**
 * A test service that retries its insert after any error, and then marks the key as done. It has no fault injection
 * hooks. On `/safe`, a unique constraint makes the retry harmless. `/unsafe` runs the same statements without that
 * protection.
 */
import { createServer, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
// Ignore pool errors. The query on a lost connection also fails, and its caller handles the error.
pool.on("error", () => undefined);
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists keys (key text primary key, until timestamptz, is_done boolean default false);
  create table if not exists credits (reference text, once text unique)`);

async function statusOf(request: IncomingMessage): Promise<number> {
  if (request.method === "GET") return 200;
  const key = request.headers["idempotency-key"];
  const { reference } = (await json(request)) as { reference: string };
  const claim = await pool.query(
    `insert into keys values ($1, now() + '2 s') on conflict (key)
     do update set until = excluded.until where keys.until < now() and not keys.is_done`,
    [key],
  );
  if (claim.rowCount === 0) {
    return (await pool.query("select from keys where key = $1 and is_done", [key])).rowCount === 0 ? 409 : 201;
  }
  const once = request.url === "/safe" ? key : null;
  const credit = () => pool.query("insert into credits values ($1, $2) on conflict do nothing", [reference, once]);
  await credit().catch(credit);
  await pool.query("update keys set is_done = true where key = $1", [key]);
  return 201;
}

createServer(async (request, response) => {
  const status = await statusOf(request).catch(() => 500);
  response.writeHead(status, status === 409 ? { "retry-after": "5" } : {}).end("{}");
}).listen(Number(process.env["PORT"]), "127.0.0.1");
