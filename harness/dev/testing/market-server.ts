/**
 * A market whose defects only a second operation shows. `DEFECTS` lists them:
 *
 * - `stock`: a checkout locks its customer, but checks the stock without a lock.
 * - `wallet`: a top-up and a payment each take a lock of their own.
 * - `job`: the job that prints a label marks it as done, even if the address has changed meanwhile.
 * - `seats`: an enrolment counts the seats of its course without a lock.
 * - `points`: a gift and a prize each sum up the points under a lock of their own.
 * - `closed`: no defect. There is room for only one customer.
 * - `cached`: a process remembers that a customer has left, and two requests can both pay the balance out.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

type Query = (text: string, ...values: unknown[]) => Promise<Record<string, number> | undefined>;
type Reply = readonly [status: number, body?: unknown];
type Route = (row: Query, user: number, body: Record<string, number>) => Promise<Reply>;

const has = (defect: string): boolean => (process.env["DEFECTS"] ?? "").includes(defect);
const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] }).on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));
const gone = new Set<string | undefined>();

const routes: Record<string, Route> = {
  async "/basket"(row, user, { quantity = 0 }) {
    if (quantity > 10) return [422];
    await row("select from users where id = $1 for update", user);
    await row("insert into baskets values ($1, $2) on conflict (user_id) do update set quantity = $2", user, quantity);
    return [200];
  },
  async "/checkout"(row, user) {
    await row("select from users where id = $1 for update", user);
    const { quantity } = (await row("delete from baskets where user_id = $1 returning quantity", user)) ?? {};
    const { stock = 0 } = (await row(`select stock from products ${has("stock") ? "" : "for update"}`)) ?? {};
    if (quantity === undefined || stock < quantity) return [409];
    await row("update products set stock = stock - $1", quantity);
    return [200];
  },
  "/topups": (row, user, { amount = 0 }) => book(row, user, amount),
  "/payments": (row, user, { amount = 0 }) => book(row, user, -amount),
  "/parcels": async (row, _, { address }) => [
    200,
    await row("insert into parcels (address) values ($1) returning id", address),
  ],
  async "/redirects"(row, _, { parcel, address }) {
    const found = await row(
      "update parcels set address = $2, label = null where id = $1 returning id",
      parcel,
      address,
    );
    return [found ? 200 : 404];
  },
  async "/courses/1/seats"(row, user) {
    const { size = 0 } = (await row(`select size from courses where id = 1 ${has("seats") ? "" : "for update"}`)) ?? {};
    const { count = 0 } = (await row("select count(*)::int from seats where course_id = 1")) ?? {};
    const seat =
      count < size && (await row("insert into seats values (1, $1) on conflict do nothing returning 1", user));
    return [seat ? 200 : 409];
  },
  "/gifts": (row, user, { amount = 0 }) => spendPoints(row, user, amount, 2),
  "/prizes": (row, user, { amount = 0 }) => spendPoints(row, user, amount, has("points") ? 3 : 2),
  async "/leave"(row, user) {
    if (await row("select 1 from payouts where user_id = $1", user)) return [409];
    await row("insert into payouts select user_id, balance from wallets where user_id = $1", user);
    return [200];
  },
};

async function book(row: Query, user: number, amount: number): Promise<Reply> {
  await row("select pg_advisory_xact_lock($1, $2)", user, has("wallet") ? Math.sign(amount) : 0);
  const { balance = 0 } = (await row("select balance from wallets where user_id = $1", user)) ?? {};
  if (balance + amount < 0) return [402];
  await row("update wallets set balance = $2 where user_id = $1", user, balance + amount);
  return [200];
}

async function spendPoints(row: Query, user: number, amount: number, lock: number): Promise<Reply> {
  await row("select pg_advisory_xact_lock($1, $2)", user, lock);
  const { sum = 0 } = (await row("select sum(amount)::int from points where user_id = $1", user)) ?? {};
  if (sum + amount > 1000) return [402];
  await row("insert into points values ($1, $2)", user, amount);
  return [200];
}

async function signUp(row: Query, email: unknown): Promise<Reply> {
  if (has("closed") && (await row("select 1 from users"))) return [403];
  const user = await row("insert into users (email) values ($1) on conflict do nothing returning id, token", email);
  if (user) await row("insert into wallets values ($1, 0)", user["id"]);
  return user ? [200, user] : [409];
}

async function inTransaction(work: (row: Query) => Promise<Reply>): Promise<Reply> {
  const client = await pool.connect();
  const row: Query = async (text, ...values) => (await client.query(text, values)).rows[0];
  try {
    const reply = await row("begin").then(() => work(row));
    await row(reply[0] === 200 ? "commit" : "rollback");
    client.release();
    return reply;
  } catch {
    client.release(true);
    return [500];
  }
}

await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists users (id serial primary key, email text unique, token uuid default gen_random_uuid());
  create table if not exists wallets (user_id int primary key references users, balance int);
  create table if not exists baskets (user_id int primary key references users, quantity int);
  create table if not exists payouts (user_id int references users, amount int);
  create table if not exists parcels (id uuid primary key default gen_random_uuid(), address text, label text);
  create table if not exists idempotency_keys (key text primary key, response json);
  create table if not exists points (user_id int references users, amount int);
  create table if not exists courses (id int primary key, size int);
  create table if not exists seats (course_id int references courses, user_id int references users unique);
  insert into courses values (1, 40) on conflict do nothing;
  create table if not exists products (id int primary key, stock int);
  insert into products values (1, 500) on conflict do nothing`);

createServer(async (request, response) => {
  if (request.method === "GET") return void response.end();
  const { url = "", headers } = request;
  const [token, key] = [headers.authorization?.slice("Bearer ".length), headers["idempotency-key"]];
  const body = (await json(request).catch(() => ({}))) as Record<string, number>;
  const [status, result = {}] = await inTransaction(async (row) => {
    if (url === "/signup") return signUp(row, body["email"]);
    const { id } = (!gone.has(token) && (await row("select id from users where token::text = $1", token))) || {};
    if (id === undefined) return [401];
    if (key && !(await row("insert into idempotency_keys values ($1) on conflict do nothing returning key", key)))
      return [200, (await row("select response from idempotency_keys where key = $1", key))?.["response"]];
    const reply = (await routes[url]?.(row, id, body)) ?? [404];
    if (key) await row("update idempotency_keys set response = $2 where key = $1", key, reply[1] ?? {});
    return reply;
  });
  if (url === "/leave" && has("cached")) gone.add(token);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(result));
}).listen(Number(process.env["PORT"]), "127.0.0.1");

for (; ; await sleep(50))
  await pool
    .query("select id, address from parcels where label is null limit 1")
    .then(({ rows: [parcel] }) => {
      const guard = has("job") ? "" : "and address = $2";
      return parcel && pool.query(`update parcels set label = $2 where id = $1 ${guard}`, [parcel.id, parcel.address]);
    })
    // The next poll finds the parcel again.
    .catch(() => undefined);
