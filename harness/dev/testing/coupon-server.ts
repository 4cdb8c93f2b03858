/**
 * A correct service whose routes look wrong at first sight, or hide a write. `BROKEN` gives each route a defect.
 * With a route as its argument, it is the test of that route.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { type Call, type Query, query, refusal, serve, transaction } from "./studio-kit.ts";

const { IDEMPROOF_URL, BROKEN, ROUTES = "" } = process.env;
const [, , route] = process.argv;

async function debit(query: Query, { key, body }: Call): Promise<boolean> {
  if (!(await query("insert into receipts values ($1) on conflict do nothing returning key", key))) return false;
  await query("update wallets set balance = balance - $1", body["cents"]);
  return true;
}

/** Takes the next free coupon under a lease. The broken twin commits although it has lost that lease. */
async function coupons({ key, body }: Call) {
  const token = randomUUID();
  const claim = `insert into leases values ($1, $2, now() + interval '30 s') on conflict (key)
    do update set token = $2, ends_at = excluded.ends_at where leases.ends_at < now() and not leases.done returning key`;
  if (!(await query(claim, key, token))) {
    if ((await query("select done from leases where key = $1", key))?.[0]) return {};
    throw refusal(409);
  }
  return transaction(async (query) => {
    const [id, code] =
      (await query("select id, code from coupons where not sold order by id limit 1 for update skip locked")) ?? [];
    const isOwner = await query("select 1 from leases where key = $1 and token = $2", key, token);
    if (id === undefined || !isOwner) throw refusal(409);
    await query("update coupons set sold = true where id = $1", id);
    await query("insert into sales (coupon_id, code, cents) values ($1, $2, $3)", id, code, body["cents"]);
    const isDone = await query("update leases set done = true where key = $1 and token = $2 returning key", key, token);
    if (!isDone && !BROKEN) throw refusal(409);
    return {};
  });
}

/** A relay deletes the event, and delivers it where no run can see it. */
function events(call: Call) {
  return transaction(async (query) => {
    if ((await debit(query, call)) || BROKEN) await query("insert into outbox (topic) values ('debited')");
    return {};
  });
}

async function relay(): Promise<never> {
  const take = "delete from outbox where id = (select min(id) from outbox) returning topic";
  for (;;) await sleep(50).then(() => query(take).catch(console.error));
}

if (route !== undefined) {
  const headers = { "content-type": "application/json", "idempotency-key": randomUUID() };
  await fetch(`${IDEMPROOF_URL}/${route}`, { method: "POST", headers, body: '{"cents":1250}' });
  await sleep(200);
} else {
  await query(`select pg_advisory_xact_lock(1);
    create table if not exists wallets (id int primary key, balance int);
    create table if not exists receipts (key text primary key);
    create table if not exists leases (key text primary key, token text, ends_at timestamptz, done boolean default false);
    create table if not exists coupons (id int primary key, code text, sold boolean default false);
    create table if not exists sales (id serial primary key, coupon_id int references coupons, code text, cents int);
    create table if not exists outbox (id serial primary key, topic text);
    insert into wallets values (1, 90000) on conflict do nothing;
    insert into coupons select n, 'GIFT-' || n from generate_series(1, 9) n on conflict do nothing`);
  if (ROUTES.includes("events")) void relay();
  serve({ "POST /coupons": coupons, "POST /events": events }, async () => undefined);
}
