/** The correct routes of studio-server.ts. Their logs, caches, and retry counters differ after a race or a fault. */
import { createClient } from "@redis/client";
import { type Query, query, type Routes, refusal, transaction } from "./studio-kit.ts";

const { REDIS_URL, BANK_URL, MAIL_URL } = process.env;
const redis = REDIS_URL ? await createClient({ url: REDIS_URL }).on("error", console.error).connect() : undefined;

export const RECORD_SCHEMA = `
  create table if not exists @@trail (id serial primary key);
  create table if not exists @@teachers (id int primary key, @nick text, @version int, @state text, @last_login timestamptz);
  create table if not exists @@sessions (id uuid primary key default gen_random_uuid(), @teacher int references @@teachers);
  create table if not exists @@audit_log (id serial primary key, @action text);
  create table if not exists @@thumbnails (id serial primary key, @file text);
  create table if not exists @@idempotency_keys (@key text primary key, @sent text, @reply json);
  create table if not exists @@bookings (id uuid primary key, @price int);
  create table if not exists @@charges (id serial primary key, @status text, @amount int);
  create table if not exists @@reminders (id serial primary key, @attempts int default 0, @due timestamptz default now(), @sent boolean);
  create table if not exists @@entries (id serial primary key, @amount int);
  create table if not exists @@troubles (id serial primary key, @place text);
  create table if not exists @@tracking (id serial primary key, @place text);
  create table if not exists @@stickers (id int primary key);
  create table if not exists @@fees (id int primary key, @amount int);
  create table if not exists @@batches (id serial primary key, @billed int);
  insert into @@teachers values (1, 'ann', 1, 'new') on conflict do nothing;
  insert into @@stickers values (1) on conflict do nothing`;

export const recordRoutes: Routes = {
  "POST /logins": async () => {
    const [id] = (await query("insert into @@sessions (@teacher) values (1) returning id")) ?? [];
    await query("update @@teachers set @last_login = now()").catch(console.error);
    await query("insert into @@audit_log (@action) values ('login')").catch(console.error);
    return { id };
  },
  "PUT /nicks": ({ body }) => query("update @@teachers set @nick = $1, @version = @version + 1", body["nick"]),
  "GET /schedule": async ({ response }) => {
    if (!(await query("select id from @@thumbnails"))) await query("insert into @@thumbnails (@file) values ('week')");
    response.writeHead(200, { "content-type": "text/html" }).end("<p>Monday</p>");
  },
  "GET /prices": async () => {
    if (!(await redis?.get("tariff").catch(console.error)))
      await redis?.set("tariff", '{"lesson":40}', { EX: 600 }).catch(console.error);
    return { lesson: 40 };
  },
  "POST /bookings": ({ key, body }) =>
    transaction(async (inTransaction) => {
      const values = [key, JSON.stringify(body)];
      await inTransaction("insert into @@idempotency_keys values ($1, $2) on conflict do nothing", ...values);
      const [sent, reply] =
        (await inTransaction("select @sent, @reply from @@idempotency_keys where @key = $1", key)) ?? [];
      if (sent !== values[1]) throw refusal(422);
      return reply ?? book(inTransaction, key, Number(body["price"]));
    }).then(async (reply) => {
      await redis?.set(`reply:${key}`, JSON.stringify(reply), { EX: 86_400 }).catch(console.error);
      return reply;
    }),
  "POST /payouts": async () => {
    await query("insert into @@entries (@amount) values (-30)");
    if ((await fetch(`${BANK_URL}/limits`).catch(console.error))?.ok) return;
    await query("insert into @@entries (@amount) values (30)");
    throw refusal(503);
  },
  "POST /activations": async () => {
    await query("insert into @@tracking (@place) values ('activation')");
    const sql = "update @@teachers set @state = 'active' where @state = 'new' returning id";
    const row = await query(sql).catch(async (error: unknown) => {
      await query("insert into @@troubles (@place) values ('activation')");
      throw error;
    });
    if (!row) throw refusal(409);
  },
  "DELETE /stickers/:id": async ({ id }) => {
    if (!(await query("select id from @@stickers where id = $1", id))) throw refusal(404);
    await query("delete from @@stickers where id = $1", id);
  },
  "POST /cron/fees": async () => {
    const billed = await query("insert into @@fees values (1, 15) on conflict do nothing returning id");
    await query("insert into @@batches (@billed) values ($1)", billed ? 1 : 0);
  },
};

async function book(inTransaction: Query, key: string, amount: number): Promise<unknown> {
  const request = { method: "POST", headers: { "idempotency-key": key }, body: JSON.stringify({ amount }) };
  if (!(await fetch(`${BANK_URL}/charges`, request).catch(console.error))?.ok) {
    await query("insert into @@charges (@status, @amount) values ('failed', $1)", amount);
    throw refusal(502);
  }
  const reply = { id: crypto.randomUUID() };
  await inTransaction("insert into @@charges (@status, @amount) values ('paid', $1)", amount);
  await inTransaction("insert into @@bookings values ($1, $2)", reply.id, amount);
  await inTransaction("insert into @@reminders default values");
  await inTransaction("update @@idempotency_keys set @reply = $2 where @key = $1", key, reply);
  return reply;
}

export async function sendReminders(): Promise<void> {
  const [id] =
    (await query(`update @@reminders set @attempts = @attempts + 1, @due = now() + interval '60 s'
      where id = (select id from @@reminders where @sent is null and @due <= now() limit 1 for update skip locked) returning id`)) ??
    [];
  const mail = { method: "POST", headers: { "content-type": "application/json" }, body: '{"to":"ann@example.com"}' };
  if (id !== undefined && (await fetch(`${MAIL_URL}/mails`, mail)).ok)
    await query("update @@reminders set @sent = true where id = $1", id);
}
