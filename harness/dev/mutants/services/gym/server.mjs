// A gym with invoices, memberships, and classes. Each route keeps related operations apart, or counts them once.
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const refusal = (status, message) => Object.assign(new Error(message), { status });
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(`
  select pg_advisory_xact_lock(1);
  create table if not exists members (id int primary key, credit int, status text default 'active', changes int default 10);
  create table if not exists invoices (id int primary key, total int, status text default 'open');
  create table if not exists request_keys (key text primary key, path text);
  create table if not exists inbox (provider text, event_id text, primary key (provider, event_id));
  create table if not exists deposits (id serial primary key, payment text unique, amount int);
  create table if not exists seats (id serial primary key, class_id int, member_id int, unique (class_id, member_id));
  create table if not exists passes (id int primary key, payment text, status text default 'pending', made_at timestamptz default now());
  create table if not exists letters (key text primary key, member_id int, status text default 'queued');
  create table if not exists cards (id int primary key, status text default 'usable', rank int default 0);
  create table if not exists towels (id int primary key, stock int);
  create table if not exists rentals (id int primary key, quantity int, status text default 'booked');
  create table if not exists fines (id int primary key, total int, status text default 'open');
  create table if not exists checkouts (key text primary key, fine_id int unique);
  create table if not exists welcomes (contract text primary key);
  create table if not exists courts (id int primary key, starts_at timestamptz);
  create table if not exists games (id serial primary key, court_id int unique, player text);
  insert into towels values (1, 80000) on conflict do nothing;
  insert into fines (id, total) values (1, 1200) on conflict do nothing;
  insert into courts values (1, now() + interval '9 days') on conflict do nothing;
  insert into cards (id) values (1) on conflict do nothing;
  insert into members (id, credit) values (1, 90000) on conflict do nothing;
  insert into invoices (id, total) values (1, 4900), (2, 1500) on conflict do nothing`);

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

async function billing(path, key, body) {
  const headers = { "content-type": "application/json", "idempotency-key": key };
  const response = await fetch(
    process.env.BILLING_URL + path,
    key && { method: "POST", headers, body: JSON.stringify(body) },
  );
  if (!response.ok) throw refusal(502, "try again");
  return response.json();
}

async function payInvoice(db, { id, key, path }) {
  if (!key) throw refusal(400, "expected a key");
  const claim = await db.query("insert into request_keys values ($1, $2) on conflict do nothing", [key, path]);
  const [used] = (await db.query("select path from request_keys where key = $1", [key])).rows;
  if (used.path !== path) throw refusal(422, "this key belongs to another request");
  if (claim.rowCount === 0) return;
  const paid = await db.query("update invoices set status = 'paid' where id = $1 and status = 'open' returning total", [
    id,
  ]);
  if (paid.rowCount === 0) throw refusal(409, "this invoice is not open");
  await db.query("update members set credit = credit - $1", [paid.rows[0].total]);
}

async function collectInvoice(db, { id }) {
  const [invoice] = (await db.query("select * from invoices where id = $1 for update", [id])).rows;
  if (invoice?.status !== "open") throw refusal(409, "this invoice is not open");
  await db.query("update invoices set status = 'paid' where id = $1", [id]);
  await db.query("update members set credit = credit - $1", [invoice.total]);
}

async function setStatus(db, id, status) {
  const { rows } = await db.query(
    "update members set status = $2, changes = changes + 1 where id = $1 and status <> $2 returning changes",
    [id, status],
  );
  for (const { changes } of rows) await billing("/plans", `${id}-${status}-${changes}`, { member: id, status });
}

async function deposit(db, { body: { id, provider, data } }) {
  const claim = await db.query("insert into inbox values ($1, $2) on conflict do nothing", [provider, id]);
  if (claim.rowCount === 0) return;
  const made = await db.query("insert into deposits (payment, amount) values ($1, $2) on conflict do nothing", [
    data.payment,
    data.amount,
  ]);
  if (made.rowCount === 0) return;
  await db.query("update members set credit = credit + $1", [data.amount]);
}

async function updateCard(db, { body: { id, data } }) {
  const claim = await db.query("insert into inbox values ('cards', $1) on conflict do nothing", [id]);
  if (claim.rowCount === 0) return;
  await db.query("update cards set status = $2, rank = $3 where id = $1 and rank < $3", [
    data.card,
    data.status,
    data.rank,
  ]);
}

async function buyPass(db, { id }) {
  const made = await db.query("insert into passes (id) values ($1) on conflict do nothing", [id]);
  if (made.rowCount === 0) throw refusal(409, "this member has a pass");
  const payment = await billing("/payments", `pass-${id}`, { amount: 2500 });
  await db.query("update passes set payment = $2 where id = $1", [id, payment.id]);
  return { payment: payment.id };
}

async function activatePass(db, payment) {
  const { rowCount } = await db.query("update passes set status = 'valid' where payment = $1", [payment]);
  if (rowCount === 0) throw refusal(503, "this payment is not stored yet");
}

async function reconcile() {
  const { rows } = await pool.query(
    "select payment from passes where status = 'pending' and made_at < now() - interval '1 hour'",
  );
  for (const { payment } of rows)
    if ((await billing(`/payments/${payment}`)).status === "succeeded") await activatePass(pool, payment);
}

async function takeSeat(db, { id, body }) {
  await db.query("insert into seats (class_id, member_id) values ($1, $2) on conflict do nothing", [id, body.memberId]);
}

async function bookCourt(db, { body }) {
  const court = await db.query("select id from courts where id = $1", [body.courtId]);
  if (court.rowCount === 0) throw refusal(404, "no such court");
  const made = await db.query("insert into games (court_id, player) values ($1, $2) on conflict do nothing", [
    body.courtId,
    body.player,
  ]);
  if (made.rowCount === 0) throw refusal(409, "this court is taken");
}

async function rentTowels(db, { id, body: { quantity } }) {
  const made = await db.query("insert into rentals (id, quantity) values ($1, $2) on conflict do nothing", [
    id,
    quantity,
  ]);
  if (made.rowCount === 0) throw refusal(409, "this member has towels");
  await db.query("update towels set stock = stock - $1", [quantity]);
}

async function handOut(db, { id }) {
  const { rows } = await db.query(
    "update rentals set status = 'out' where id = $1 and status = 'booked' returning quantity",
    [id],
  );
  if (rows.length === 0) throw refusal(409, "these towels are not booked");
}

async function payFine(db, { id, key }) {
  const [fine] = (await db.query("select total from fines where id = $1", [id])).rows;
  if (!key || !fine) throw refusal(400, "expected a key and a fine");
  const made = await db.query("insert into checkouts values ($1, $2) on conflict do nothing", [key, id]);
  if (made.rowCount === 0) throw refusal(409, "this fine has a payment");
  await billing("/debits", `fine-${id}`, { amount: fine.total });
}

async function welcome(db, { body }) {
  const fact = body.data.contract;
  const made = await db.query("insert into welcomes values ($1) on conflict do nothing", [fact]);
  if (made.rowCount === 1) await billing("/welcomes", fact, body.data);
}

async function orderLetter(db, { id, key }) {
  if (!key) throw refusal(400, "expected a key");
  await db.query("insert into letters (key, member_id) select $1, $2 on conflict do nothing", [`${id}:${key}`, id]);
}

async function sendLetters(db) {
  const { rows } = await db.query("select key from letters where status = 'queued' for update skip locked");
  for (const { key } of rows) {
    await billing("/letters", key, {});
    await db.query("update letters set status = 'sent' where key = $1", [key]);
  }
}

const ROUTES = {
  "/members/:id/letters": orderLetter,
  "/invoices/:id/pay": payInvoice,
  "/invoices/:id/collect": collectInvoice,
  "/members/:id/pause": (db, { id }) => setStatus(db, id, "paused"),
  "/members/:id/resume": (db, { id }) => setStatus(db, id, "active"),
  "/members/:id/pass": buyPass,
  "/classes/:id/seats": takeSeat,
  "/games": bookCourt,
  "/members/:id/towels": rentTowels,
  "/rentals/:id/pickup": handOut,
  "/fines/:id/pay": payFine,
  "/webhooks/contracts": welcome,
  "/webhooks/deposits": deposit,
  "/webhooks/cards": updateCard,
  "/webhooks/passes": (db, { body }) => activatePass(db, body.data.payment),
};

async function handle(request) {
  const { url: path, headers } = request;
  if (path === "/health") return {};
  const route = ROUTES[path.replace(/\d+/, ":id")];
  if (route === undefined) throw refusal(404, "no such route");
  const input = { path, id: /\d+/.exec(path)?.[0], key: headers["idempotency-key"], body: await json(request) };
  return (await transaction((db) => route(db, input))) ?? {};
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
  await reconcile().catch((error) => console.error(error.message));
  await transaction(sendLetters).catch((error) => console.error(error.message));
  await sleep(100);
}
