/**
 * A payment service whose idempotency keys have a lease of 30 s and a retention of 7 days. `/right` and `/right-job`
 * are correct. Every other route is named after its one bug, such as `/long-lease`.
 */
import { randomUUID } from "node:crypto";
import { createServer, type ServerResponse } from "node:http";
import pg from "pg";

type Reply = readonly [status: number, body: object];

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] }).on("error", () => undefined);
const sql = (text: string, ...values: unknown[]) => pool.query(text, values);

await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists keys (key text primary key, status int, body json, until timestamptz, expires timestamptz);
  create table if not exists payments (id serial primary key, amount int, charge text);
  create table if not exists runs (key text primary key, state text, attempts int default 0, due timestamptz default now())`);

const CLAIM = `insert into keys (key, until, expires) values ($1, now() + $2::interval, now() + $3::interval)
  on conflict (key) do update set until = excluded.until where keys.status is null and keys.until < now()`;
const FINISH = "update keys set status = $2, body = $3 where key = $1 and status is null";
const BOOK = `with done as (${FINISH} returning key) insert into payments (amount, charge) select 4999, $4 from done`;

function charge(key: string): Promise<Response> {
  const headers = { "content-type": "application/json", "idempotency-key": key };
  return fetch(`${process.env["BANK_URL"]}/charges`, { method: "POST", headers, body: '{"amount":4999}' });
}

async function pay(mistake: string, key: string, response: ServerResponse): Promise<Reply> {
  const times = [mistake === "long-lease" ? "5 min" : "30 s", mistake === "short-retention" ? "2 min" : "7 days"];
  if ((await sql(CLAIM, key, ...times)).rowCount === 0) {
    const [stored] = (await sql("select status, body from keys where key = $1", key)).rows;
    return stored?.status ? [stored.status, stored.body] : [409, { error: "in progress" }];
  }
  const release = () => sql("delete from keys where key = $1 and status is null", key);
  if (mistake === "frees-on-disconnect") response.on("close", () => response.writableEnded || void release());
  const made = await charge(mistake.startsWith("frees") ? randomUUID() : key);
  const { id = null } = (await made.json()) as { id?: string };
  if (made.ok || (made.status === 402 && mistake === "overlooks-decline")) {
    await sql(BOOK, key, 201, { charge: id }, id);
    return [201, { charge: id }];
  }
  if (made.status !== 402 && mistake !== "stores-throttle") return release().then(() => [made.status, {}]);
  await (mistake === "frees-on-decline" ? release() : sql(FINISH, key, 402, { state: "declined" }));
  return [402, { state: "declined" }];
}

async function enqueue(mistake: string, key: string): Promise<Reply> {
  const again =
    mistake === "dead-job"
      ? "nothing"
      : "update set state = 'open', attempts = 0, due = now() where runs.state = 'dead'";
  await sql(`insert into runs (key, state) values ($1, 'open') on conflict (key) do ${again}`, key);
  return [202, {}];
}

async function work(): Promise<void> {
  await sql("delete from keys where expires < now()");
  const { rows } = await sql(`update runs set attempts = attempts + 1, due = now() + interval '20 s'
    where state = 'open' and due <= now() returning key, attempts`);
  for (const { key, attempts } of rows) {
    const state = (await charge(key)).ok ? "done" : attempts < 3 ? "open" : "dead";
    await sql("update runs set state = $2 where key = $1", key, state);
  }
}

setInterval(() => work().catch(console.error), 100);

createServer(async (request, response) => {
  const [mistake, key] = [request.resume().url?.slice(1) ?? "", String(request.headers["idempotency-key"] ?? "")];
  const reply = async (): Promise<Reply> => {
    if (request.method === "GET") return [200, {}];
    if (key === "" || mistake.includes("/")) return [400, {}];
    return mistake.endsWith("-job") ? enqueue(mistake, key) : pay(mistake, key, response);
  };
  const [status, body] = await reply().catch((): Reply => [500, {}]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(process.env["PORT"]), "127.0.0.1");
