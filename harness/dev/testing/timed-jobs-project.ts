/**
 * A test service with scheduled jobs. The rows that its smoke test creates are not due yet, so the jobs find no work
 * until time passes. Unless FIXED is set, each job has one defect.
 */

const JOBS = `import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const FIXED = process.env.FIXED === "1";
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, allowExitOnIdle: true }).on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));
export const sql = async (...query) => (await pool.query(...query)).rows;
export async function atomic(work) {
  const client = await pool.connect();
  try {
    await client.query("begin");
    await work(async (...query) => (await client.query(...query)).rows);
    await client.query("commit");
    client.release();
  } catch (error) {
    client.release(true);
    throw error;
  }
}
async function call(path, body, key) {
  const headers = { "content-type": "application/json", ...(FIXED && { "idempotency-key": key }) };
  const response = await fetch(process.env.PROVIDER_URL + path, { method: "POST", headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(path);
}
export async function bill() {
  for (const { id, price, due } of await sql("select id, price, due_on::text as due from plans where due_on <= current_date"))
    await atomic(async (sql) => {
      const [own] = await sql("update plans set due_on = due_on + interval '1 month' where id = $1 and due_on = $2 returning id", [id, due]);
      if (!own) return;
      await call("/charges", { amount: price }, id + "/" + due);
      await sql("insert into invoices (plan_id, amount) values ($1, $2)", [id, price]);
    });
}
export async function remind() {
  for (const { id, email } of await sql("select * from visits where reminded_at is null and starts_at < now() + interval '1 day'")) {
    await call("/messages", { to: email }, "visit/" + id);
    await sql("update visits set reminded_at = now() where id = $1", [id]);
  }
}
export async function release() {
  for (const { id } of await sql("select id from holds where status = 'open' and created_at < now() - interval '30 minutes'"))
    await atomic(async (sql) => {
      const [own] = await sql("update holds set status = 'expired' where id = $1 and status = 'open' returning id", [id]);
      if (own || !FIXED) await sql("update shows set seats = seats + 2");
    });
}
export async function payOut() {
  const lease = FIXED ? " or status = 'sending' and claimed_at < now() - interval '10 minutes'" : "";
  for (const { id, amount } of await sql("update sales set status = 'sending', claimed_at = now() where status = 'new' and created_at < now() - interval '7 days'" + lease + " returning *")) {
    await call("/payouts", { amount }, "sale/" + id);
    await sql("update sales set status = 'paid' where id = $1", [id]);
  }
}
export async function addFees() {
  const work = async (sql) => {
    for (const { id } of await sql("update loans set status = 'late' where status = 'out' and due_at < now() returning id"))
      await sql("insert into fees (loan_id, amount) values ($1, 300)", [id]);
  };
  await (FIXED ? atomic(work) : work(sql));
}
export const cleanUp = () => sql("delete from idempotency_keys where created_at < now() - interval '1 day'" + (FIXED ? "" : " or response is null"));
export async function refund() {
  for (const { id } of await sql("select id from orders where status = 'owed' and created_at < now() - interval '2 days'"))
    await atomic(async (sql) => {
      const [own] = await sql("update orders set status = 'refunded' where id = $1 and status = 'owed' returning id", [id]);
      if (own || !FIXED) await sql("insert into refunds (order_id, amount) values ($1, 400)", [id]);
    });
}
export const archive = () => sql("update shows set seats = 0 where seats < 0");`;

const SERVER = `import { createServer } from "node:http";
import { atomic, sql } from "./jobs.mjs";
await sql(\`select pg_advisory_xact_lock(1);
  create table if not exists plans (id serial primary key, price int, due_on date);
  create table if not exists invoices (id serial primary key, plan_id int references plans, amount int);
  create table if not exists visits (id serial primary key, email text, starts_at timestamptz, reminded_at timestamptz);
  create table if not exists shows (id int primary key, seats int);
  create table if not exists holds (id serial primary key, status text, created_at timestamptz default now());
  create table if not exists sales (id serial primary key, amount int, status text, claimed_at timestamptz, created_at timestamptz default now());
  create table if not exists loans (id serial primary key, status text, due_at timestamptz);
  create table if not exists fees (id serial primary key, loan_id int references loans, amount int);
  create table if not exists orders (id serial primary key, status text, created_at timestamptz default now());
  create table if not exists refunds (id serial primary key, order_id int references orders, amount int);
  create table if not exists boots (id serial primary key);
  create table if not exists gifts (id serial primary key, amount int);
  create table if not exists idempotency_keys (key text primary key, response json, created_at timestamptz default now());
  insert into shows values (1, 50) on conflict do nothing\`);
const ROUTES = {
  "/plans": () => sql("insert into plans (price, due_on) values (900, current_date + 30) returning id"),
  "/visits": () => sql("insert into visits (email, starts_at) values ('ann@example.com', now() + interval '40 hours') returning id"),
  "/holds": () => sql("with taken as (update shows set seats = seats - 2) insert into holds (status) values ('open') returning id"),
  "/holds/:id/confirm": ({ url }) => sql("update holds set status = 'sold' where id = $1 and status = 'open' returning id", [url.split("/")[2]]),
  "/sales": () => sql("insert into sales (amount, status) values (700, 'new') returning id"),
  "/loans": () => sql("insert into loans (status, due_at) values ('out', now() + interval '14 days') returning id"),
  "/orders": () => sql("insert into orders (status) values ('new') returning id"),
  "/orders/:id/pay": ({ url }) => sql("update orders set status = 'paid' where id = $1 and status = 'new' returning id", [url.split("/")[2]]),
  "/orders/:id/cancel": ({ url }) => sql("update orders set status = case status when 'paid' then 'owed' else 'void' end where id = $1 and status in ('new', 'paid') returning id", [url.split("/")[2]]),
  "/gifts": async ({ headers: { "idempotency-key": key } }) => {
    if ((await sql("insert into idempotency_keys (key) values ($1) on conflict do nothing returning key", [key])).length > 0)
      await atomic(async (sql) => {
        const [gift] = await sql("insert into gifts (amount) values (500) returning id");
        await sql("update idempotency_keys set response = $2 where key = $1", [key, gift]);
      });
    return (await sql("select response from idempotency_keys where key = $1", [key])).map((one) => one.response);
  },
};
export const server = createServer(async (request, response) => {
  try {
    const [result] = (await ROUTES[request.url.replace(/\\d+/, ":id")]?.(request)) ?? [{}];
    response.writeHead(result ? 200 : 409, { "content-type": "application/json" }).end(JSON.stringify(result ?? {}));
  } catch {
    response.writeHead(500).end();
  }
}).listen(process.env.PORT, "127.0.0.1");`;

const SMOKE = `const post = async (path, headers) => (await fetch(process.env.IDEMPROOF_URL + path, { method: "POST", headers })).json();
for (const [path, step] of process.argv.slice(2).map((one) => one.split(":"))) {
  const { id } = await post(path, path === "/gifts" ? { "idempotency-key": crypto.randomUUID() } : {});
  if (step) await post(path + "/" + id + "/" + step);
}`;

interface Choice {
  readonly isFixed: boolean;
  /** The paths to which the test posts. `/holds:confirm` posts to `/holds`, and then to `/holds/<new id>/confirm`. */
  readonly paths: string;
  /** JavaScript code for `main.mjs` that schedules jobs. It can use the exports of `jobs.mjs` under the name `jobs`. */
  readonly schedule: string;
  readonly commands?: readonly string[];
}

export function timedJobsProject({ isFixed, paths, schedule, commands = [] }: Choice): Record<string, string> {
  const stores = { DATABASE_URL: "${postgres}", PROVIDER_URL: "${dependency.provider}" };
  const env = { PORT: "${port}", FIXED: String(Number(isFixed)), ...stores };
  const provider = { respond: { "POST /*": { body: { id: "${id}" } } }, key: { header: "Idempotency-Key" } };
  return {
    "jobs.mjs": JOBS,
    "server.mjs": SERVER,
    "main.mjs": `import * as jobs from "./jobs.mjs";\nimport { server } from "./server.mjs";\n${schedule}`,
    "task.mjs": `await (await import("./jobs.mjs"))[process.argv[2]]();`,
    "smoke.mjs": SMOKE,
    "target.yaml": JSON.stringify({
      name: isFixed ? "correct-jobs" : "broken-jobs",
      start: { command: "exec node main.mjs", env, ready: "GET /", sandbox: true },
      dependencies: { provider },
      journeys: {
        smoke: { command: `node smoke.mjs ${paths}`, jobs: commands.map((name) => `node task.mjs ${name}`) },
      },
    }),
  };
}
