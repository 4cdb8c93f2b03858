/** A service with guards of states and limits. `DEFECTS` lists the guards to weaken, and the harmless changes to make. */
import { createServer, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

type Sql = (text: string, ...values: unknown[]) => Promise<Record<string, number> | undefined>;
type Body = { amount: number; code: string; bill_id: string };
type Route = (sql: Sql, input: Body & { id: string; user: string }) => Promise<unknown>;

const has = (defect: string): boolean => (process.env["DEFECTS"] ?? "").split(",").includes(defect);
const [OPEN, PAID, VOID] = has("harmless") ? [7, 3, 9] : [1, 2, 4];
const PRICE = has("harmless") ? 9600 : 2400;
/** With `long`, the limit is a constant and not a column, so Idemproof can find it only by repeating the request. */
const LOAN_LIMIT = has("endless") ? 99 * PRICE : has("long") ? PRICE : "worth";

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists request_keys (key text primary key, response json);
  create table if not exists invoices (id serial primary key, phase int, worth int, memo text);
  create table if not exists moves (id serial primary key, invoice int references invoices, amount int);
  create table if not exists loans (id int primary key, worth int, rate int, repaid int default 0);
  create table if not exists items (id int primary key, price int);
  create table if not exists bills (id int primary key, total int);
  create table if not exists payments (id serial primary key, bill int references bills, amount int);
  create table if not exists members (id int primary key, until timestamptz);
  create table if not exists leases (id serial primary key, total int, status text, next_due timestamptz);
  create table if not exists rents (id serial primary key, lease int references leases, amount int);
  create table if not exists vouchers (code text primary key, worth int);
  create table if not exists baskets (id serial primary key, customer text);
  create table if not exists discounts (id serial primary key, code text, customer text, amount int);
  insert into loans values (1, ${PRICE}, ${has("long") ? 100 : 800}) on conflict do nothing;
  insert into items values (1, 700) on conflict do nothing;
  insert into bills values (1, 900), (41, 1800), (42, 2500) on conflict do nothing;
  insert into members values (7, now() + interval '3 days') on conflict do nothing;
  insert into vouchers values ('SPRING', 500) on conflict do nothing`);

const ROUTES: Readonly<Record<string, Route>> = {
  "/invoices": (sql) => sql("insert into invoices (phase, worth) values ($1, $2) returning id", OPEN, PRICE),
  async "/invoices/:id/pay"(sql, { id }) {
    if (has("memo") && !(await sql("select 1 from invoices where id = $1 and memo is not null", id))) return undefined;
    const from = has("void") ? [OPEN, VOID] : [OPEN];
    const paid = await sql(
      "update invoices set phase = $2 where id = $1 and phase = any($3) returning worth",
      id,
      PAID,
      from,
    );
    return paid && sql("insert into moves (invoice, amount) values ($1, $2) returning id", id, paid["worth"]);
  },
  "/invoices/:id/memo": (sql, { id, code }) =>
    sql("update invoices set memo = $2 where id = $1 returning id", id, code),
  async "/invoices/:id/void"(sql, { id }) {
    const unlocked = has("lock") && (await sql("select phase from invoices where id = $1 and phase = $2", id, PAID));
    const { phase } = unlocked || (await sql("select phase from invoices where id = $1 for update", id)) || {};
    if (phase === VOID) return has("harmless") && {};
    if (phase === PAID) {
      if (has("keys")) await sql("delete from request_keys where key like '%/pay %'");
      await sql("insert into moves (invoice, amount) select $1, $2", id, -(await balanceOf(sql, id)));
    }
    return sql("update invoices set phase = $2 where id = $1 returning id", id, VOID);
  },
  async "/invoices/:id/refund"(sql, { id, amount }) {
    const { worth = 0 } =
      (await sql("select worth from invoices where id = $1 and phase = $2 for update", id, PAID)) ?? {};
    const isCovered = amount > 0 && amount <= Math.min(worth, has("sum") ? worth : await balanceOf(sql, id));
    return isCovered && sql("insert into moves (invoice, amount) values ($1, $2) returning id", id, -amount);
  },
  "/loans/:id/repay": (sql, { id }) =>
    sql(
      `update loans set repaid = repaid + rate where id = $1 and repaid ${has("last") ? "<=" : "<"} ${LOAN_LIMIT} returning id`,
      id,
    ),
  "/items/:id/buy": (sql, { id, amount }) =>
    sql("insert into moves (amount) select price * $2 from items where id = $1 returning id", id, amount),
  "/bills/:id/settle": (sql, { id }) => settle(sql, id),
  "/payments": (sql, { bill_id }) => settle(sql, bill_id),
  "/bills/:id/renew": async (sql, { id }) =>
    (await settle(sql, id)) && sql("update members set until = until + interval '30 days' returning id"),
  "/leases": (sql) =>
    sql("insert into leases (total, status, next_due) values (300, 'open', now() + interval '30 days') returning id"),
  async "/leases/:id/rent"(sql, { id }) {
    const due = await sql(
      `update leases set next_due = next_due + interval '30 days',
        status = case when (select sum(amount) from rents where lease = $1) + 100 >= total then 'paid' else status end
        where id = $1 and (status = 'open' or $2) returning id`,
      id,
      has("overpaid"),
    );
    return due && sql("insert into rents (lease, amount) values ($1, 100) returning id", id);
  },
  "/baskets": (sql, { user }) => sql("insert into baskets (customer) values ($1) returning id", user),
  async "/checkout"(sql, { user, code }) {
    const voucher = await sql("select worth from vouchers where code = $1 for update", code);
    const used = await sql(
      "select 1 from discounts where code = $1 and (customer = $2 or $3)",
      code,
      user,
      has("swallow"),
    );
    if (!voucher || (used && !has("voucher"))) return has("swallow") && {};
    const basket = await sql("delete from baskets where customer = $1 returning id", user);
    return (
      basket &&
      sql(
        "insert into discounts (code, customer, amount) values ($1, $2, $3) returning id",
        code,
        user,
        voucher["worth"],
      )
    );
  },
};

async function settle(sql: Sql, id: string) {
  const bill = await sql("select total from bills where id = $1 for update", id);
  if (!bill || (!has("overpaid") && (await sql("select 1 from payments where bill = $1", id)))) return undefined;
  return sql("insert into payments (bill, amount) values ($1, $2) returning id", id, bill["total"]);
}

async function balanceOf(sql: Sql, invoice: string): Promise<number> {
  return Number((await sql("select sum(amount) from moves where invoice = $1", invoice))?.["sum"]);
}

async function handle(request: IncomingMessage): Promise<unknown> {
  const { url = "", method, headers } = request;
  if (method === "GET") return {};
  const body = (await json(request)) as Body;
  const input = { ...body, id: /\d+/.exec(url)?.[0] ?? "", user: headers.authorization ?? "" };
  const key = `${url} ${headers["idempotency-key"]}`;
  const client = await pool.connect();
  const sql: Sql = async (text, ...values) => (await client.query(text, values)).rows[0];
  try {
    await sql("begin");
    if (!(await sql("insert into request_keys values ($1) on conflict do nothing returning 1", key)))
      return (await sql("select response from request_keys where key = $1", key))?.["response"];
    const result = await ROUTES[url.replace(/\d+/, ":id")]?.(sql, input);
    await sql("update request_keys set response = $2 where key = $1", key, result || null);
    if (result) await sql("commit");
    return result;
  } finally {
    await sql("rollback").finally(() => client.release());
  }
}

createServer((request, response) => {
  const respond = (status: number, body: unknown) =>
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  handle(request).then(
    (body) => respond(body ? 200 : 422, body || { error: "not possible" }),
    () => respond(500, {}),
  );
}).listen(Number(process.env["PORT"]), "127.0.0.1");
