/**
 * A service whose operations act on an existing object: capture, cancel, and a transfer that empties an account. Its
 * tables have the same small serial ids, and its login uses a cookie. `DEFECT` selects one wrong line.
 */
import { randomUUID } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

type Result = readonly [status: number, body: object];

const defect = process.env["DEFECT"];
const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
let hasLostConnection = false;
const onError = (): void => {
  hasLostConnection = true;
};
pool.on("error", onError).on("connect", (client) => client.on("error", onError));
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists keys (key text primary key, request text, result json);
  create table if not exists accounts (id serial primary key, balance int default 0);
  create table if not exists payments (id serial primary key, status text default 'open');
  create table if not exists captures (id serial primary key, payment int);
  create table if not exists entries (id serial primary key, account int, amount int)`);

async function execute(db: pg.PoolClient, path: string, amount: number): Promise<Result> {
  const [action, id] = path.split("/").reverse();
  const row = async (sql: string, ...values: unknown[]) => (await db.query(sql, values)).rows[0];
  if (action === "accounts" || action === "payments") {
    return [201, await row(`insert into ${action} default values returning id`)];
  }
  if (action === "capture" || action === "cancel") {
    const { status } = await row(
      `select status from payments where id = $1 ${defect === "no-locks" ? "" : "for update"}`,
      id,
    );
    if (status !== "open") return [400, { error: "the payment is already closed" }];
    await row("update payments set status = $2 where id = $1", id, action);
    return [200, action === "cancel" ? {} : await row("insert into captures (payment) values ($1) returning id", id)];
  }
  const change = action === "deposit" ? amount : -amount;
  const moved = await row(
    "update accounts set balance = balance + $2 where id = $1 and balance + $2 >= 0 returning id",
    id,
    change,
  );
  if (moved === undefined) return [402, { error: "insufficient funds" }];
  return [201, await row("insert into entries (account, amount) values ($1, $2) returning id", id, change)];
}

async function isClosed(db: pg.PoolClient, path: string): Promise<boolean> {
  const { rowCount } = await db.query("select from payments where id = $1 and status <> 'open'", [
    /\d+/.exec(path)?.[0],
  ]);
  return rowCount === 1;
}

async function once(db: pg.PoolClient, { url = "", headers }: IncomingMessage, body: string): Promise<Result> {
  if (defect === "no-keys" || (defect === "state-first" && (await isClosed(db, url)))) return execute(db, url, 0);
  const key = `${defect === "route-only" ? url.replaceAll(/\d+/g, "") : url} ${headers["idempotency-key"]}`;
  if (defect !== "no-locks") await db.query("select pg_advisory_xact_lock(hashtext($1))", [key]);
  const [stored] = (await db.query("select request, result from keys where key = $1", [key])).rows;
  if (stored !== undefined) return stored.request === body ? stored.result : [422, { error: "the key is used" }];
  const result = await execute(db, url, JSON.parse(body || "{}").amount);
  await db.query("insert into keys values ($1, $2, $3) on conflict do nothing", [key, body, JSON.stringify(result)]);
  return result;
}

async function respond(request: IncomingMessage): Promise<Result> {
  if (request.method === "GET") return [200, {}];
  if (!/session=secret-\S+; lang=en/.test(request.headers.cookie ?? "")) return [401, {}];
  if (defect === "never-recovers" && hasLostConnection) return [500, {}];
  const body = await text(request);
  const db = await pool.connect();
  try {
    await db.query("begin");
    const result = await once(db, request, body);
    await db.query("commit");
    db.release();
    return result;
  } catch (error) {
    db.release(true);
    throw error;
  }
}

createServer(async (request, response) => {
  if (request.url === "/login") {
    const cookies = [`session=secret-${randomUUID()}; Expires=Wed, 21 Oct 2099 07:28:00 GMT; HttpOnly`, "lang=en"];
    response.writeHead(303, { location: "/", "set-cookie": cookies }).end();
    return;
  }
  const [status, body] = await respond(request).catch((): Result => [500, {}]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(process.env["PORT"]), "127.0.0.1");
