/**
 * A test service whose installer saves the database address in a file, from which the service later reads it. The
 * command-line argument may be `install` or `test`. `BUG` chooses a defect:
 *
 * - `impatient`: if the lock is taken, `POST /claims` sleeps for a fixed time, and then continues without the lock.
 * - `keyless`: gifts and wages queue the same kind of bank transfer, but a gift stores no idempotency key for it.
 * - `direct`: `POST /claims` and the worker connect to the database directly, and not through Idemproof's proxy.
 */
import { randomUUID } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const { BANK_URL, BUG, CONFIG = "", DATABASE_URL = "", IDEMPROOF_URL, PORT, ROUTES = "", SLEEP_MS = 700 } = process.env;
const TABLES = `
  create table purses (id int primary key, balance int);
  create table claims (id serial primary key, key text);
  create table requests (key text primary key);
  create table transfers (id serial primary key, token text, is_sent boolean default false);
  create function credit() returns trigger language plpgsql as 'begin update purses set balance = balance + 500; return null; end';
  create trigger credit after insert on claims for each row execute function credit();
  insert into purses values (1, 0)`;
const ENQUEUE = `with fresh as (insert into requests values ($1) on conflict do nothing returning key)
  insert into transfers (token) select $2 from fresh`;

const poolAt = (url: URL | string) => new pg.Pool({ connectionString: String(url) }).on("error", console.error);
let lock: Promise<unknown> | undefined;

async function claim(db: pg.Pool, key: string): Promise<void> {
  if (lock && BUG === "impatient") await sleep(Number(SLEEP_MS));
  else while (lock) await lock.catch(() => undefined);
  lock = db
    .query("select from claims where key = $1", [key])
    .then(({ rowCount }) => (rowCount ? undefined : db.query("insert into claims (key) values ($1)", [key])))
    .finally(() => {
      lock = undefined;
    });
  await lock;
}

async function sendTransfers(db: pg.Pool): Promise<void> {
  for (const { id, token } of (await db.query("select id, token from transfers where not is_sent")).rows) {
    const headers = { "content-type": "application/json", "idempotency-key": token ?? randomUUID() };
    const { ok } = await fetch(`${BANK_URL}/charges`, { method: "POST", headers, body: '{"amount":500}' });
    if (ok) await db.query("update transfers set is_sent = true where id = $1", [id]);
  }
}

async function serve(): Promise<void> {
  const url = new URL(readFileSync(CONFIG, "utf8"));
  const given = poolAt(url);
  url.port = (await given.query("show port")).rows[0].port;
  const other = BUG === "direct" ? poolAt(url) : given;
  createServer(async ({ method, url: path, headers }, response) => {
    const key = String(headers["idempotency-key"]);
    const token = BUG === "keyless" && path === "/gifts" ? null : randomUUID();
    try {
      if (method === "POST") await (path === "/claims" ? claim(other, key) : given.query(ENQUEUE, [key, token]));
    } catch {
      response.statusCode = 500;
    }
    response.end("{}");
  }).listen(Number(PORT), "127.0.0.1");
  for (;;) await sleep(100, other).then(sendTransfers).catch(console.error);
}

if (process.argv[2] === "install") {
  writeFileSync(CONFIG, DATABASE_URL);
  const pool = poolAt(DATABASE_URL);
  await pool.query(TABLES).finally(() => pool.end());
} else if (process.argv[2] === "test") {
  for (const route of ROUTES.split(",")) {
    await fetch(`${IDEMPROOF_URL}/${route}`, { method: "POST", headers: { "idempotency-key": randomUUID() } });
    await sleep(300);
  }
} else await serve();
