/**
 * An order API for tests of the effects that a load watches. It handles `SLOTS` orders at once, each for `WORK_MS`. A
 * key's lease can expire while its request waits, and a retry then takes the key over. Fencing always protects the
 * order. With `FENCED=no` it does not protect the side effect `EFFECT`, which then repeats under overload. The file
 * `TRUTH` gets one line for each side effect.
 */
import { randomUUID } from "node:crypto";
import { appendFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import Database from "libsql";
import mysql from "mysql2/promise";
import pg from "pg";

type Effect =
  /** Increases a balance, either in the order's transaction or in a separate one. */
  | "credit"
  | "credit-apart"
  /** Sends a mail, either with the operation's marker or without anything that identifies the operation. */
  | "mail"
  | "plain-mail"
  | "charge";

type Query = (sql: string, ...values: unknown[]) => Promise<{ rows: Record<string, unknown>[]; count: number }>;
type Reply = readonly [status: number, body?: string];

const { PORT, DATABASE_URL = "", DEPENDENCY, TRUTH, SLOTS = "2", WORK_MS = "100", LEASE_MS = "300" } = process.env;
const {
  EFFECT = "credit" as Effect,
  FENCED,
  SHEDS,
  JOB_AMOUNT,
} = process.env as Record<string, string> & { EFFECT?: Effect };
const connect = connector();
const query: Query = (sql, ...values) => connect((run) => run(sql, ...values));
const freeAt = Array.from({ length: Number(SLOTS) }, () => 0);

function connector(): <Value>(work: (run: Query) => Promise<Value>) => Promise<Value> {
  if (DATABASE_URL.startsWith("postgres")) {
    const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 4 }).on("error", () => undefined);
    pool.on("connect", (client) => client.on("error", () => undefined));
    return async (work) => {
      const client = await pool.connect();
      const done = work(async (sql, ...values) => {
        let number = 0;
        const { rows, rowCount } = await client.query(
          sql.replaceAll("?", () => `$${++number}`),
          values,
        );
        return { rows, count: rowCount ?? 0 };
      });
      done.then(
        () => client.release(),
        () => client.release(true),
      );
      return done;
    };
  }
  if (DATABASE_URL.startsWith("mysql")) {
    const pool = mysql.createPool(DATABASE_URL);
    return async (work) => {
      const client = await pool.getConnection();
      return work(async (sql, ...values) => {
        const [found] = await client.query(sql, values);
        return Array.isArray(found) ? { rows: found as never, count: 0 } : { rows: [], count: found.affectedRows };
      }).finally(() => client.release());
    };
  }
  const file = new Database(DATABASE_URL);
  file.exec("pragma busy_timeout = 10000; pragma journal_mode = wal; pragma synchronous = off");
  return (work) =>
    work(async (sql, ...values) => {
      const statement = file.prepare(sql);
      const isRead = sql.startsWith("select");
      return isRead
        ? { rows: statement.all(values) as never, count: 0 }
        : { rows: [], count: statement.run(values).changes };
    });
}

async function order(key: string, path: string, request: string): Promise<Reply> {
  const { amount, reference } = JSON.parse(request) as { readonly amount: number; readonly reference: string };
  if (SHEDS === "yes" && Math.min(...freeAt) > performance.now() + 4 * Number(LEASE_MS)) return [503];
  const token = randomUUID();
  if (!(await claim(key, token))) return replay(key);
  await takeSlot();
  const [, payment = null] = /^\/payments\/(\w+)/.exec(path) ?? [];
  const id = randomUUID();
  const response = JSON.stringify({ id });
  const isUnfenced = FENCED === "no";
  if (EFFECT === "charge") {
    const body = new URLSearchParams({
      amount: String(amount),
      currency: "usd",
      source: "tok_visa",
      description: reference,
    });
    await call("/v1/charges", body, { "idempotency-key": isUnfenced ? token : key, authorization: "Bearer sk_test_x" });
  }
  const hasWon = await connect(async (run) => {
    await run("begin");
    const { count } = await run("update claims set response = ? where id = ? and token = ?", response, key, token);
    if (count > 0) await run("insert into orders values (?, ?, ?, ?)", id, amount, reference, payment);
    if (EFFECT === "credit" && (count > 0 || isUnfenced)) await credit(run, amount);
    await run("commit");
    return count > 0;
  });
  if (hasWon || isUnfenced) {
    if (EFFECT === "credit-apart") await credit(query, amount);
    if (EFFECT.endsWith("mail"))
      await call("/send", JSON.stringify({ text: EFFECT === "mail" ? reference : "Thanks" }));
    if (TRUTH !== undefined) appendFileSync(TRUTH, `${key}\n`);
  }
  return hasWon ? [201, response] : replay(key);
}

async function claim(key: string, token: string): Promise<boolean> {
  const [now, until] = [Date.now(), Date.now() + Number(LEASE_MS)];
  const insert = DATABASE_URL.startsWith("mysql")
    ? "insert ignore into claims values (?, ?, ?, null)"
    : "insert into claims values (?, ?, ?, null) on conflict do nothing";
  const takeOver = "update claims set token = ?, until_ms = ? where id = ? and response is null and until_ms < ?";
  return (
    (await query(insert, key, token, until)).count > 0 || (await query(takeOver, token, until, key, now)).count > 0
  );
}

async function replay(key: string): Promise<Reply> {
  const response = (await query("select response from claims where id = ?", key)).rows[0]?.["response"];
  return typeof response === "string" ? [201, response] : [409];
}

function takeSlot(): Promise<unknown> {
  const [now, earliest] = [performance.now(), Math.min(...freeAt)];
  const end = Math.max(now, earliest) + Number(WORK_MS);
  freeAt[freeAt.indexOf(earliest)] = end;
  return end > now ? sleep(end - now) : Promise.resolve();
}

function credit(run: Query, amount: number): Promise<unknown> {
  return run("update accounts set balance = balance + ? where id = 1", amount);
}

async function call(path: string, body: string | URLSearchParams, headers = {}): Promise<void> {
  const response = await fetch(`${DEPENDENCY}${path}`, { method: "POST", headers, body });
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`${path} responded ${response.status}`);
}

async function route(request: IncomingMessage): Promise<Reply> {
  if (request.method !== "POST") return [200];
  if (request.url !== "/payments")
    return order(String(request.headers["idempotency-key"]), request.url ?? "", await text(request));
  const id = randomUUID().replaceAll("-", "");
  await query("insert into payments values (?)", id);
  return [201, JSON.stringify({ id })];
}

for (const table of [
  "claims (id varchar(64) primary key, token text, until_ms bigint, response text)",
  "orders (id varchar(64) primary key, amount int, reference text, payment_id text)",
  "payments (id varchar(64) primary key)",
  "accounts (id int primary key, balance bigint)",
]) {
  // Ignore an error, because another replica may be creating the same table.
  await query(`create table if not exists ${table}`).catch(() => sleep(200));
}
await query("insert into accounts values (1, 0)").catch(() => undefined);
if (JOB_AMOUNT !== undefined) setInterval(() => credit(query, Number(JOB_AMOUNT)).catch(() => undefined), 900);

createServer(async (request, response) => {
  const [status, body = "{}"] = await route(request).catch((): Reply => [500]);
  response.writeHead(status, { "content-type": "application/json" }).end(body);
}).listen({ port: Number(PORT), host: "127.0.0.1", backlog: 4096 });
