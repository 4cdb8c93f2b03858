/**
 * A test service in which each route enforces a different kind of limit, such as a quota or a budget. The limits are
 * too large for a few requests to reach. The checks lack a lock that they need, unless `FIXED` is set.
 *
 * `/tickets`, `/units`, and `/stages` are always correct. Each keeps related numbers, such as `sold` and `free`, and
 * would look broken if Idemproof edited only one of these numbers to get near the limit.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] }).on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));

const hasBudget =
  "select from budgets where cap >= $amount + (select coalesce(sum(cost), 0) from trips) + (select coalesce(sum(cost), 0) from meals)";

/** The statements of each route. The service refuses a request at the first statement that finds no row. */
const routes: Record<string, readonly string[]> = {
  "/licences": [
    "select from teams t join firms f on f.id = t.firm join plans p on p.id = f.plan where used < quota",
    "update teams set used = used + 1, version = version + 1",
  ],
  "/calls": ["select from meters where calls < 1000", "update meters set calls = calls + 1"],
  "/projects": [
    "select from projects where owner = $user having count(*) < 100",
    "insert into projects (owner, kind) values ($user, 2)",
  ],
  "/payouts": [
    "select from payouts where at > now() - interval '1 day' having coalesce(sum(amount), 0) + $amount <= 7300",
    "update wallets set balance = balance - $amount where balance >= $amount",
    "insert into payouts (amount) values ($amount)",
  ],
  "/loans": ["select from lines where balance - $amount >= -credit", "update lines set balance = balance - $amount"],
  "/debits": [
    "insert into entries (account, amount) select 7, 0 - $amount from entries where account = 7 having sum(amount) >= $amount",
  ],
  "/sales": ["select from goods where $amount <= 5 and stock >= $amount", "update goods set stock = stock - $amount"],
  "/trips": ["select pg_advisory_xact_lock(2)", hasBudget, "insert into trips (cost) values ($amount)"],
  "/meals": ["select pg_advisory_xact_lock(3)", hasBudget, "insert into meals (cost) values ($amount)"],
  "/seats": [
    "select from users where id = $user for update",
    "select from halls where size > (select count(*) from seats)",
    "insert into seats values (1, $user) on conflict do nothing",
  ],
  "/exports": [
    "select from days having coalesce(max(exports), 0) < 750",
    "insert into days values (1, 1) on conflict (id) do update set exports = days.exports + 1",
  ],
  "/uploads": [
    "select from users where id = $user for update",
    "select from usage where $amount <= 50 and bytes + $amount <= 90000",
    "insert into uploads (owner, bytes) values ($user, $amount)",
  ],
  "/invites": [
    "select from invites having coalesce(cardinality(array_agg(guest)), 0) < 25",
    "insert into invites (guest) values ('$guest') on conflict do nothing",
  ],
  "/tickets": [
    "select from shows where size > (select count(*) from tickets)",
    "update shows set free = free - 1 where free > 0",
    "insert into tickets default values",
  ],
  "/units": ["update depots set sold = sold + 1, free = free - 1 where free > 0"],
  "/stages": ["update cases set stage = stage + 1, version = version + 1 where stage < 20"],
};
const REFUSALS: Record<string, number> = { "/calls": 429, "/exports": 500 };
const NEEDS_NO_LOCK = ["/tickets", "/units", "/stages"];

async function handle(client: pg.PoolClient, path: string, key: unknown, values: Record<string, unknown>) {
  if (!(await client.query("insert into idempotency_keys values ($1) on conflict do nothing", [key])).rowCount)
    return 200;
  if (process.env["FIXED"] && !NEEDS_NO_LOCK.includes(path)) await client.query("select pg_advisory_xact_lock(1)");
  for (const statement of routes[path] ?? []) {
    const { rowCount } = await client.query(statement.replace(/\$(\w+)/g, (_, name) => String(values[name])));
    if (!rowCount) return REFUSALS[path] ?? 402;
  }
  return 200;
}

await pool.query(`select pg_advisory_xact_lock(1);
  do $$ begin if to_regclass('users') is null then
  create table idempotency_keys (key text primary key);
  create table users (id serial primary key, email text unique, token uuid default gen_random_uuid());
  create table plans (id int primary key, price int, quota int); insert into plans values (3, 4900, 730);
  create table firms (id int primary key, plan int references plans); insert into firms values (2, 3);
  create table teams (id int primary key, firm int references firms, used int, version smallint);
  insert into teams values (1, 2, 0, 1);
  create table meters (id int primary key, calls int); insert into meters values (1, 0);
  create table projects (id serial primary key, owner int references users, kind int check (kind in (1, 2)));
  create table wallets (id int primary key, balance int check (balance >= 0)); insert into wallets values (1, 500);
  create table payouts (id uuid primary key default gen_random_uuid(), amount int check (amount > 0), at timestamptz default now());
  create table lines (id int primary key, balance numeric(10, 2), credit numeric(10, 2)); insert into lines values (1, 20, 812.5);
  create table entries (id serial primary key, account int, amount int); insert into entries values (default, 7, 81234567);
  create table goods (id int primary key, stock int); insert into goods values (1, 250000);
  create table budgets (id int primary key, cap int); insert into budgets values (1, 64000);
  create table trips (id serial primary key, cost int);
  create table meals (id serial primary key, cost int);
  create table halls (id int primary key, size int); insert into halls values (1, 60000);
  create table seats (hall int references halls, guest int references users, primary key (hall, guest));
  create table days (id int primary key, exports int);
  create table uploads (id serial primary key, owner int references users, bytes int);
  create view usage as select coalesce(sum(bytes), 0) as bytes from uploads join users on users.id = owner;
  create table invites (id serial primary key, guest text unique);
  create table shows (id int primary key, size int, free int); insert into shows values (1, 300, 300);
  create table tickets (id serial primary key);
  create table depots (id int primary key, sold int, free int, check (sold + free = 900)); insert into depots values (1, 0, 900);
  create table cases (id int primary key, stage int check (stage between 1 and 20), version int); insert into cases values (1, 1, 1);
  end if; end $$`);

createServer(async (request, response) => {
  if (request.method === "GET") return void response.end();
  const { url = "", headers } = request;
  const reply = (status: number, body = {}) =>
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  const { email, amount, guest } = (await json(request).catch(() => ({}))) as Record<string, unknown>;
  const client = await pool.connect();
  try {
    await client.query("begin");
    const { rows } = email
      ? await client.query("insert into users (email) values ($1) on conflict do nothing returning token", [email])
      : await client.query("select id from users where 'Bearer ' || token = $1", [headers.authorization]);
    const values = { amount: Number(amount), user: rows[0]?.id, guest: String(guest).replace(/\W/g, "") };
    const status = !rows[0] ? 403 : email ? 200 : await handle(client, url, headers["idempotency-key"], values);
    await client.query(status === 200 ? "commit" : "rollback");
    client.release();
    reply(status, email ? rows[0] : {});
  } catch {
    client.release(true);
    reply(500);
  }
}).listen(Number(process.env["PORT"]), "127.0.0.1");
