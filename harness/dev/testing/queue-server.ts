/**
 * A test service with a job queue whose names reveal nothing, and whose leases never expire during a test. A job
 * credits a wallet. With an argument, the file runs as its own smoke test. `BUG` chooses a defect:
 *
 * - `unguarded`: each run of a job credits again.
 * - `no-lease`: a claim stores no time, so no sweep could release the job.
 * - `one-try`: a job gets only one attempt.
 * - `mails`: one job sends two mails.
 */
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const { BUG, DATABASE_URL, IDEMPROOF_URL, MAIL_URL, PORT } = process.env;
const TABLES = `
  create table if not exists wallets (id int primary key, balance int);
  create table if not exists topups (key text primary key);
  create table if not exists credits (key text primary key);
  create table if not exists t1 (id serial primary key, a jsonb, b text default 'x', c timestamptz, d int default 0);
  insert into wallets values (1, 0) on conflict do nothing`;
const ENQUEUE = `with fresh as (insert into topups values ($1) on conflict do nothing returning key)
  insert into t1 (a) select jsonb_build_object('key', key) from fresh`;
const CLAIM = `update t1 set b = 'y', d = d + 1, c = ${BUG === "no-lease" ? "null" : "now()"}
  where id = (select id from t1 where b = 'x' and d < ${BUG === "one-try" ? 1 : 99} limit 1 for update skip locked) returning id, a`;
const CREDIT = `with fresh as (insert into credits values ($1) on conflict do nothing returning key)
  update wallets set balance = balance + 500 where $2 or exists (select from fresh)`;

const pool = new pg.Pool({ connectionString: DATABASE_URL }).on("error", console.error);

async function work(key: string): Promise<"z"> {
  for (const to of BUG === "mails" ? ["ann@example.com", "bob@example.com"] : []) {
    const headers = { "content-type": "application/json" };
    const { ok } = await fetch(`${MAIL_URL}/mails`, { method: "POST", headers, body: JSON.stringify({ to }) });
    if (!ok) throw new Error("the mail has failed");
  }
  await pool.query(CREDIT, [key, BUG === "unguarded"]);
  return "z";
}

async function poll(): Promise<void> {
  for (const { id, a } of (await pool.query(CLAIM)).rows)
    await pool.query("update t1 set b = $2 where id = $1", [id, await work(a.key).catch(() => "x")]);
}

if (process.argv.length > 2) {
  await fetch(`${IDEMPROOF_URL}/topups`, { method: "POST", headers: { "idempotency-key": randomUUID() } });
} else {
  await pool.query(TABLES);
  createServer(async ({ method, headers }, response) => {
    try {
      if (method === "POST") await pool.query(ENQUEUE, [headers["idempotency-key"]]);
    } catch {
      response.statusCode = 500;
    }
    response.end("{}");
  }).listen(Number(PORT), "127.0.0.1");
  for (;;) await sleep(50).then(poll).catch(console.error);
}
