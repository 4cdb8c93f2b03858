// A correct wallet. `BUGS=refund,event,limit,payload,mail` switches on any of five typical defects.
import Fastify from "fastify";
import pg from "pg";

const has = (bug) => (process.env.BUGS ?? "").split(",").includes(bug);
const refusal = (statusCode, message) => Object.assign(new Error(message), { statusCode });
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
const one = async (db, sql, ...values) => (await db.query(sql, values)).rows[0];
const book = (db, wallet, amount) => one(db, "update wallets set balance = balance + $2 where id = $1", wallet, amount);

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

await pool.query(`
  select pg_advisory_xact_lock(1);
  create table if not exists wallets (id serial primary key, owner text unique, balance int default 0);
  create table if not exists payments (
    id serial primary key, wallet_id int, key text, amount int, status text default 'paid', unique (wallet_id, key));
  create table if not exists processed_events (id text primary key);
  create table if not exists mails (id serial primary key, owner text, due_at timestamptz default now())`);

const app = Fastify();
app.get("/health", async () => ({}));
app.get("/wallets/:id", ({ params }) => one(pool, "select * from wallets where id = $1", params.id));

app.post("/wallets", ({ body: { owner } }) =>
  transaction(async (db) => {
    const wallet = await one(db, "insert into wallets (owner) values ($1) on conflict do nothing returning id", owner);
    if (!wallet) throw refusal(409, "this owner has a wallet");
    await one(db, "insert into mails (owner) values ($1)", owner);
    return wallet;
  }),
);

app.post("/webhooks/bank", ({ body: { id, wallet, amount } }) =>
  transaction(async (db) => {
    const claim = "insert into processed_events values ($1) on conflict do nothing returning id";
    if (await one(has("event") ? pool : db, claim, id)) await book(db, wallet, amount);
    return {};
  }),
);

app.post("/wallets/:id/payments", ({ params: { id }, headers: { "idempotency-key": key }, body: { amount } }) =>
  transaction(async (db) => {
    const wallet = await one(db, `select balance from wallets where id = $1 ${has("limit") ? "" : "for update"}`, id);
    const first = await one(db, "select id, amount from payments where wallet_id = $1 and key = $2", id, key);
    if (first && first.amount !== amount && !has("payload")) throw refusal(422, "this key has another amount");
    if (first) return first;
    if (wallet.balance < amount) throw refusal(402, "the balance is too low");
    await book(db, id, -amount);
    const insert = "insert into payments (wallet_id, key, amount) values ($1, $2, $3) returning id, amount";
    return await one(db, insert, id, key, amount);
  }),
);

app.post("/payments/:id/refund", ({ params: { id } }) =>
  transaction(async (db) => {
    const payment = await one(db, `select * from payments where id = $1 ${has("refund") ? "" : "for update"}`, id);
    if (payment?.status !== "paid") throw refusal(409, "there is nothing to refund");
    await one(db, "update payments set status = 'refunded' where id = $1", id);
    await book(db, payment.wallet_id, payment.amount);
    return {};
  }),
);

/** A mail that was not sent is due again after a minute. */
async function sendMail() {
  const mail = await one(
    pool,
    `update mails set due_at = now() + interval '60 s'
     where id = (select id from mails where due_at <= now() limit 1 for update skip locked) returning *`,
  );
  if (!mail) return;
  const headers = has("mail") ? {} : { "idempotency-key": `welcome-${mail.id}` };
  const body = JSON.stringify({ to: mail.owner });
  const response = await fetch(`${process.env.MAIL_URL}/mails`, { method: "POST", headers, body });
  if (response.ok) await one(pool, "delete from mails where id = $1", mail.id);
}

setInterval(() => sendMail().catch((error) => console.error(error.message)), 100);
await app.listen({ port: Number(process.env.PORT), host: "127.0.0.1" });
