/**
 * A test service that starts further servers of its own. With the argument `test`, it is its own smoke test.
 *
 * - `POST /charges` calls a stand-in for its provider, even in a repeat. `POST /deposits` passes its key on.
 * - `POST /quotes` only reads there. With `POLL_MS`, a timer does so too.
 * - `POST /transfers` writes to a stand-in over an open TCP connection, which no hook sees.
 * - `POST /orders` is forwarded to a worker. `POST /refunds` calls the service itself, and a mock.
 * - `POST /payouts` hashes the URL of its provider into its key. `POST /grants` hashes its own port, which is a defect.
 */
import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer } from "node:net";
import pg from "pg";

const { BANK_URL = "", DATABASE_URL, IDEMPROOF_URL, POLL_MS, PORT = "", ROUTES = "" } = process.env;
const SALTS: Readonly<Record<string, string>> = { "/payouts": BANK_URL, "/grants": PORT };
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on("error", console.error);
const BOOK = `with fresh as (insert into requests values ($1) on conflict do nothing returning key)
  insert into bookings (amount) select 500 from fresh`;

async function listen(listener: RequestListener, port = 0): Promise<string> {
  const server = createServer(listener).listen(port, "127.0.0.1");
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function book(path: string, key: string): Promise<number> {
  await pool.query(BOOK, [createHash("sha256").update(`${path} ${key} ${SALTS[path]}`).digest("hex")]);
  return 200;
}

function handling(statusOf: (path: string, method: string, key: string) => Promise<number>): RequestListener {
  return async ({ url = "", method = "", headers }, response) => {
    response.statusCode = await statusOf(url, method, String(headers["idempotency-key"])).catch(() => 500);
    response.end("{}");
  };
}

async function call(url: string, method = "GET", key = ""): Promise<number> {
  const response = await fetch(url, { method, headers: key ? { "idempotency-key": key } : {} });
  await response.text();
  return response.status;
}

async function serve(): Promise<void> {
  await pool.query(`select pg_advisory_xact_lock(1);
    create table if not exists requests (key text primary key);
    create table if not exists bookings (id serial primary key, amount int)`);
  const standIn = await listen(handling(async () => 200));
  if (POLL_MS) setInterval(() => call(`${standIn}/events`).catch(console.error), Number(POLL_MS));
  const ledger = createTcpServer((socket) => socket.resume()).listen(0, "127.0.0.1");
  await once(ledger, "listening");
  const link = connect((ledger.address() as AddressInfo).port, "127.0.0.1");
  const worker = await listen(handling(async (path, method, key) => (method === "POST" ? book(path, key) : 404)));
  const front = handling(async (path, method, key) => {
    if (path.startsWith("/orders")) return call(worker + path, method, key);
    if (method !== "POST") return path === "/health" ? 200 : 404;
    if (path === "/charges") await call(`${standIn}/v1/charges`, "POST");
    if (path === "/deposits") await call(`${standIn}/v1/charges`, "POST", key);
    if (path === "/quotes") await call(`${standIn}/rates`);
    if (path === "/transfers") link.write("500");
    if (path === "/refunds") await Promise.all([call(`http://127.0.0.1:${PORT}/health`), call(`${BANK_URL}/limits`)]);
    return book(path, key);
  });
  await listen(front, Number(PORT));
}

if (process.argv[2] !== "test") await serve();
else for (const route of ROUTES.split(",")) await call(`${IDEMPROOF_URL}/${route}`, "POST", randomUUID());
