// Orders without keys: a cart has one order, and an order is cancelled once. An outbox tells the warehouse.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const refusal = (status, message) => Object.assign(new Error(message), { status });
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));

await pool.query(`
  select pg_advisory_xact_lock(1);
  create table if not exists products (id serial primary key, stock int);
  create table if not exists orders (
    id serial primary key, cart text unique, product_id int, quantity int, status text default 'placed');
  create table if not exists outbox (id serial primary key, topic text, order_id int, sent_at timestamptz);
  insert into products (id, stock) values (1, 10) on conflict do nothing`);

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

function place({ cart, product, quantity }) {
  if (!cart || !Number.isInteger(quantity) || quantity <= 0) throw refusal(400, "expected a cart and a quantity");
  return transaction(async (db) => {
    const made = await db.query(
      "insert into orders (cart, product_id, quantity) values ($1, $2, $3) on conflict do nothing returning id",
      [cart, product, quantity],
    );
    if (made.rowCount === 0) throw refusal(409, "this cart has an order");
    const { rows } = await db.query("select stock from products where id = $1 for update", [product]);
    if (!(rows[0]?.stock >= quantity)) throw refusal(409, "sold out");
    await db.query("update products set stock = stock - $2 where id = $1", [product, quantity]);
    await db.query("insert into outbox (topic, order_id) values ('pick', $1)", [made.rows[0]?.id]);
    return { id: made.rows[0]?.id };
  });
}

function cancel(id) {
  return transaction(async (db) => {
    const moved = await db.query("update orders set status = 'cancelled' where id = $1 and status = 'placed'", [id]);
    if (moved.rowCount === 0) throw refusal(409, "there is nothing to cancel");
    const [order] = (await db.query("select product_id, quantity from orders where id = $1", [id])).rows;
    await db.query("update products set stock = stock + $2 where id = $1", [order.product_id, order.quantity]);
    await db.query("insert into outbox (topic, order_id) values ('restock', $1)", [id]);
    return {};
  });
}

function relay() {
  return transaction(async (db) => {
    const due = await db.query("select * from outbox where sent_at is null order by id limit 1 for update skip locked");
    for (const { id, topic, order_id: order } of due.rows) {
      const headers = { "content-type": "application/json", "idempotency-key": `${topic}-${order}` };
      const body = JSON.stringify({ topic, order });
      const response = await fetch(`${process.env.WAREHOUSE_URL}/tasks`, { method: "POST", headers, body });
      if (!response.ok) return;
      await db.query("update outbox set sent_at = now() where id = $1", [id]);
    }
  });
}

async function handle(request) {
  if (request.url === "/health") return {};
  if (request.url === "/orders") return place(await json(request));
  const [, id] = /^\/orders\/(\d+)\/cancel$/.exec(request.url) ?? [];
  if (id === undefined) throw refusal(404, "no such route");
  return cancel(id);
}

createServer((request, response) => {
  const respond = (status, body) =>
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  handle(request).then(
    (body) => respond(200, body),
    (error) => respond(error.status ?? 500, { error: error.message }),
  );
}).listen(Number(process.env.PORT), "127.0.0.1");

for (;;) {
  await relay().catch((error) => console.error(error.message));
  await sleep(100);
}
