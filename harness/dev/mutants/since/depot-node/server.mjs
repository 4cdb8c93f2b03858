// A service with five unrelated routes. Their guards are in the schema, in constants, and in code that tests skip.
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { CANCELLABLE, KEY_HEADER, LOCK } from "./settings.mjs";

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(readFileSync("schema.sql", "utf8"));

function refuse(message) {
  throw Object.assign(new Error(message), { status: 409 });
}

function statusOf(error) {
  return error.status ?? 500;
}

async function undo(db) {
  await db.query("rollback").finally(() => db.release(true));
}

const atomic = (work) => async (source, id) => {
  const db = await source.connect();
  try {
    await db.query("begin");
    await work(db, id);
    await db.query("commit");
    db.release();
  } catch (error) {
    await undo(db);
    throw error;
  }
};

async function bank(path, key) {
  const headers = { "content-type": "application/json", [KEY_HEADER]: key };
  const response = await fetch(process.env.BANK_URL + path, { method: "POST", headers, body: '{"amount":700}' });
  if (!response.ok) throw new Error("the bank has failed");
}

function keyOf(kind, id) {
  return `${kind}-${id}`;
}

async function redeem(db, id) {
  await db.query("update wallets set balance = balance + 500 where id = 1");
  const made = await db.query("insert into redemptions (voucher_id) values ($1) on conflict do nothing", [id]);
  if (made.rowCount === 0) refuse("this voucher is used");
}

async function cancel(db, id) {
  const [order] = (await db.query(`select status from orders where id = $1 ${LOCK}`, [id])).rows;
  if (!CANCELLABLE.includes(order?.status)) refuse("this order is not open");
  await db.query("update orders set status = 'cancelled' where id = $1", [id]);
  await db.query("update products set stock = stock + 2 where id = 1");
}

async function pay(db, id) {
  const paid = await db.query("update invoices set status = 'paid' where id = $1 and status = 'open'", [id]);
  if (paid.rowCount === 0) refuse("this invoice is not open");
  await bank("/charges", `invoice-${id}`).catch(() => chargeAgain(id));
}

async function chargeAgain(id) {
  await bank("/charges", keyOf("invoice", id));
}

async function payOut(db, id) {
  const made = await db.query("insert into payouts (id) values ($1) on conflict do nothing", [id]);
  if (made.rowCount === 1) await transfer(db, id, keyOf("payout", id));
}

async function transfer(db, id, key) {
  await bank("/transfers", key);
  await db.query("update payouts set status = 'sent' where id = $1", [id]);
}

async function recover(db, stuck) {
  await transfer(db, stuck, keyOf("payout", stuck));
}

async function sweep(db) {
  const { rows } = await db.query(
    "select id from payouts where status = 'sending' and made_at < now() - interval '1 minute'",
  );
  for (const { id } of rows) await recover(db, id);
}

async function ship(db, id) {
  if (!(await db.query("select ship($1)", [id])).rows[0].ship) refuse("this parcel is not packed");
  await db.query("update postage set balance = balance - 400 where id = 1");
}

const ROUTES = {
  "/vouchers/:id/redeem": atomic(redeem),
  "/orders/:id/cancel": atomic(cancel),
  "/invoices/:id/pay": atomic(pay),
  "/payouts/:id/send": payOut,
  "/parcels/:id/ship": atomic(ship),
};

createServer(async ({ url }, response) => {
  const route = ROUTES[url.replace(/\d+/, ":id")];
  const status = await route?.(pool, url.split("/")[2]).then(() => 200, statusOf);
  response.writeHead(status ?? (url === "/health" ? 200 : 404), { "content-type": "application/json" }).end("{}");
}).listen(Number(process.env.PORT), "127.0.0.1");

for (;;) {
  await sweep(pool).catch((error) => console.error(error.message));
  await sleep(200);
}
