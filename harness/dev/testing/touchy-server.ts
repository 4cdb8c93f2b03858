/**
 * A test service that never duplicates an order, but is fragile. Its argument selects how:
 *
 * - `identity`: requests fail if a table's PostgreSQL replica identity has changed.
 * - `port`: startup fails unless it connects to PostgreSQL directly, without a proxy.
 * - `retry`: every retry fails, regardless of what Idemproof does.
 */
import { createServer } from "node:http";
import pg from "pg";

const [weakness] = process.argv.slice(2);
const url = new URL(process.env["DATABASE_URL"] ?? "");
const pool = new pg.Pool({ connectionString: url.href });
pool.on("error", () => undefined);
await pool.query("create table if not exists orders (key text unique, operation text)");

const has = async (sql: string): Promise<boolean> => (await pool.query(sql)).rowCount !== 0;
if (weakness === "port" && (await has(`select where inet_server_port() <> ${url.port}`))) throw new Error("wrong port");

async function order(key: string, operation = ""): Promise<void> {
  if (weakness === "identity" && (await has("select from pg_class where relreplident = 'f'"))) throw new Error("drift");
  const { rowCount } = await pool.query("insert into orders values ($1, $2) on conflict do nothing", [key, operation]);
  if (rowCount === 0 && weakness === "retry") throw new Error("a retry");
}

createServer(async (request, response) => {
  try {
    if (request.resume().method === "POST")
      await order(String(request.headers["idempotency-key"]), request.url?.split("/")[2]);
    response.writeHead(201, { "content-type": "application/json" }).end("{}");
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(Number(process.env["PORT"]), "127.0.0.1");
