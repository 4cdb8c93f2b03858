// A market in which several routes change one stock, one balance, or one order. They share a lock for each row.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const refusal = (status, message) => Object.assign(new Error(message), { status });
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(`
  select pg_advisory_xact_lock(1);
  create table if not exists wallets (id int primary key, balance int);
  create table if not exists products (id int primary key, price int, stock int);
  create table if not exists orders (id serial primary key, quantity int, total int, status text default 'open');
  create table if not exists consents (order_id int primary key);
  create table if not exists request_keys (key text primary key, request text, response json);
  insert into wallets values (1, 0) on conflict do nothing;
  insert into products values (1, 700, 0) on conflict do nothing`);

async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query("begin");
    const result = await work(db);
    await db.query("commit");
    db.release();
    return result;
  } catch (error) {
    db.release(true);
    throw error;
  }
}

async function locked(db, table, id, lock = table) {
  await db.query("select pg_advisory_xact_lock(hashtext($1), $2)", [lock, id]);
  const [row] = (await db.query(`select * from ${table} where id = $1`, [id])).rows;
  if (!row) throw refusal(404, "not found");
  return row;
}

function positive(number) {
  if (!Number.isInteger(number) || number < 1 || number > 100_000) throw refusal(400, "expected 1 to 100000");
  return number;
}

async function once(db, { key, path, body }, work) {
  if (!key) throw refusal(400, "expected a key");
  const request = JSON.stringify([path, body]);
  await db.query("insert into request_keys (key, request) values ($1, $2) on conflict do nothing", [key, request]);
  const [used] = (await db.query("select request, response from request_keys where key = $1", [key])).rows;
  if (used.request !== request) throw refusal(422, "this key belongs to another request");
  if (used.response) return used.response;
  const response = (await work(db, body)) ?? {};
  await db.query("update request_keys set response = $2 where key = $1", [key, response]);
  return response;
}

async function topUp(db, { amount }) {
  const { balance } = await locked(db, "wallets", 1);
  await db.query("update wallets set balance = $1 where id = 1", [balance + positive(amount)]);
}

async function restock(db, { quantity }) {
  const { stock } = await locked(db, "products", 1);
  await db.query("update products set stock = $1 where id = 1", [stock + positive(quantity)]);
}

async function placeOrder(db, { quantity }) {
  const { stock, price } = await locked(db, "products", 1);
  if (stock < positive(quantity)) throw refusal(409, "sold out");
  await db.query("update products set stock = $1 where id = 1", [stock - quantity]);
  const values = [quantity, quantity * price];
  return (await db.query("insert into orders (quantity, total) values ($1, $2) returning id", values)).rows[0];
}

async function payByWallet(db, id) {
  const { status, total } = await locked(db, "orders", id);
  if (status !== "open") throw refusal(409, "too late to pay");
  const wallet = await locked(db, "wallets", 1);
  if (wallet.balance < total) throw refusal(402, "the balance is too low");
  await db.query("update wallets set balance = $1 where id = 1", [wallet.balance - total]);
  await db.query("update orders set status = 'paid' where id = $1", [id]);
}

async function consent(db, id) {
  await db.query("insert into consents select id from orders where id = $1 on conflict do nothing", [id]);
}

// No lock is held during the call. The state between the two commits keeps other routes out, and lets a retry in.
async function payByCard(id) {
  const amount = await transaction(async (db) => {
    const order = await locked(db, "orders", id);
    if (!["open", "charging"].includes(order.status)) throw refusal(409, "too late to charge");
    const consents = await db.query("select 1 from consents where order_id = $1", [id]);
    if (consents.rowCount === 0) throw refusal(409, "a charge needs the customer's consent");
    await db.query("update orders set status = 'charging' where id = $1 and status <> 'charging'", [id]);
    return order.total;
  });
  const headers = { "content-type": "application/json", "idempotency-key": `order-${id}` };
  const charge = await fetch(`${process.env.BANK_URL}/charges`, {
    method: "POST",
    headers,
    body: JSON.stringify({ amount }),
  });
  if (!charge.ok) throw refusal(502, "try again");
  await transaction(async (db) => {
    await locked(db, "orders", id);
    await db.query("update orders set status = 'paid' where id = $1 and status = 'charging'", [id]);
  });
}

async function cancel(db, id) {
  const { status, quantity } = await locked(db, "orders", id);
  if (status !== "open") throw refusal(409, "too late to cancel");
  const product = await locked(db, "products", 1);
  await db.query("update products set stock = $1 where id = 1", [product.stock + quantity]);
  await db.query("update orders set status = 'cancelled' where id = $1", [id]);
}

const keyed = (work) => (input) => transaction((db) => once(db, input, work));
const ROUTES = {
  "/top-ups": keyed(topUp),
  "/deliveries": keyed(restock),
  "/orders": keyed(placeOrder),
  "/orders/:id/pay-by-wallet": ({ id }) => transaction((db) => payByWallet(db, id)),
  "/orders/:id/consent": ({ id }) => transaction((db) => consent(db, id)),
  "/orders/:id/pay-by-card": ({ id }) => payByCard(id),
  "/orders/:id/cancel": ({ id }) => transaction((db) => cancel(db, id)),
};

async function handle(request) {
  const { url: path, headers } = request;
  if (path === "/health") return {};
  const route = ROUTES[path.replace(/\d+/, ":id")];
  if (route === undefined) throw refusal(404, "no such route");
  const input = { path, id: /\d+/.exec(path)?.[0], key: headers["idempotency-key"], body: await json(request) };
  return (await route(input)) ?? {};
}

createServer((request, response) => {
  const respond = (status, body) =>
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  handle(request).then(
    (body) => respond(200, body),
    (error) => respond(error.status ?? 500, { error: error.message }),
  );
}).listen(Number(process.env.PORT), "127.0.0.1");
