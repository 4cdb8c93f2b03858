/**
 * Captures payments while background jobs keep writing. It uses the extended protocol, but puts the key into the SQL as
 * a literal. Its effect has only the payment's serial id. With the argument `broken`, it stores the key after the
 * effect has committed.
 */
import { createServer } from "node:http";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(`
  create table if not exists payments (id int generated always as identity (start 100));
  create table if not exists captures (payment int);
  create table if not exists keys (key text primary key, visits int);
  create table if not exists heartbeats (at timestamptz);
  insert into keys values ('of the job', 0) on conflict do nothing`);

async function runJobs(): Promise<void> {
  const jobs = [
    "insert into heartbeats values (now())",
    "update keys set visits = visits + 1 where key = 'of the job'",
  ];
  await Promise.allSettled(jobs.map((sql) => pool.query(sql)));
  setTimeout(runJobs, 5);
}
await runJobs();

async function capture(payment: number, key: string): Promise<void> {
  const isBroken = process.argv[2] === "broken";
  const client = await pool.connect();
  try {
    if ((await client.query(`select from keys where key = ${key} limit $1`, [1])).rowCount === 1) return;
    if (!isBroken) await client.query("begin");
    await client.query("insert into captures values ($1)", [payment]);
    await client.query(`insert into keys values (${key}, $1)`, [0]);
    if (!isBroken) await client.query("commit");
  } finally {
    client.release(true);
  }
}

async function handle(path: string, key: string): Promise<unknown> {
  if (path === "/health") return {};
  if (path === "/payments") return (await pool.query("insert into payments default values returning id")).rows[0];
  const payment = Number(path.split("/")[2]);
  await capture(payment, pg.escapeLiteral(key));
  return { payment };
}

createServer((request, response) => {
  handle(request.resume().url ?? "", String(request.headers["idempotency-key"])).then(
    (body) => response.writeHead(201, { "content-type": "application/json" }).end(JSON.stringify(body)),
    () => response.writeHead(500).end(),
  );
}).listen(Number(process.env["PORT"]), "127.0.0.1");
