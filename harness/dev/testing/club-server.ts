/**
 * A correct service on which Idemproof's own actions could cause a false alarm: backdating a timestamp, copying a
 * session, restarting, or checking too early. `BROKEN` gives each route a defect. Its test is club-test.ts.
 */
import { randomUUID } from "node:crypto";
import { type Call, query, refusal, serve, transaction } from "./studio-kit.ts";

const {
  BANK_URL,
  BROKEN,
  ROUTES = "",
  SWEEP_MS = "600000",
  PASS_KEY = BROKEN ? "held_until" : "made_at",
  PASS_IS_DUE = "true",
} = process.env;

await query(`select pg_advisory_xact_lock(1);
  create table if not exists boots (id serial primary key, version int);
  create table if not exists visitors (cookie text primary key, token text);
  create table if not exists members (name text primary key);
  create table if not exists passes (name text primary key, state text, made_at timestamptz, held_until timestamptz);
  create table if not exists lockers (state text, charge text, made_at timestamptz, locked_at timestamptz, name text unique);
  create table if not exists dues (key text primary key, state text, made_at timestamptz, held_until timestamptz);
  create table if not exists letters (key text primary key, state text);
  create table if not exists stamps (key text primary key, cents int);
  create table if not exists guests (token text primary key, name text unique);
  create table if not exists tips (scope text, key text, guest text, cents int, primary key (scope, key));
  insert into boots (version) values (30)`);

/**
 * The key of the charge is the pass's creation time. With `BROKEN`, it is the end of the lease, which changes.
 * `PASS_KEY` is another SQL expression for that key, and `PASS_IS_DUE` a further condition of the takeover.
 */
async function sellPass(): Promise<void> {
  const pass = await query(`insert into passes values ('ann', 'open', now(), now() + interval '30 s')
    on conflict (name) do update set held_until = excluded.held_until
    where passes.state = 'open' and passes.held_until < now() and ${PASS_IS_DUE}
    returning (${PASS_KEY})::text`);
  if (pass === undefined) throw refusal((await query("select state from passes"))?.[0] === "paid" ? 409 : 503);
  const { ok } = await fetch(`${BANK_URL}/charges`, { method: "POST", headers: { "idempotency-key": `${pass}` } });
  if (!ok) throw refusal(502);
  await query("update passes set state = 'paid'");
}

/**
 * A retry finishes an old rental with the stored key of its charge. With `BROKEN`, a retry that finds the lock expired
 * makes a new key. So that defect does not show while `locked_at` stays as it is.
 */
async function rentLocker(): Promise<void> {
  const expiredKey = BROKEN ? "excluded.charge" : "lockers.charge";
  const locker = await query(
    `insert into lockers values ('open', $1, now(), now(), 'ann') on conflict (name) do update
    set charge = case when lockers.locked_at < now() - interval '30 s' then ${expiredKey} else lockers.charge end
    where lockers.state = 'open' and lockers.made_at < now() - interval '30 s' returning charge`,
    randomUUID(),
  );
  if (locker === undefined) throw refusal((await query("select state from lockers"))?.[0] === "paid" ? 409 : 503);
  const { ok } = await fetch(`${BANK_URL}/charges`, { method: "POST", headers: { "idempotency-key": `${locker}` } });
  if (!ok) throw refusal(502);
  await query("update lockers set state = 'paid'");
}

/** The key of the charge has the row's creation time, by which `forgetDues` also deletes the row. */
async function payDue({ key }: Call): Promise<void> {
  const due = await query(
    `insert into dues values ($1, 'open', now(), now() + interval '30 s')
    on conflict (key) do update set held_until = excluded.held_until
    where dues.state = 'open' and dues.held_until < now() returning key || made_at`,
    key,
  );
  if (due === undefined) {
    if ((await query("select state from dues where key = $1", key))?.[0] === "paid") return;
    throw refusal(503);
  }
  const { ok } = await fetch(`${BANK_URL}/charges`, { method: "POST", headers: { "idempotency-key": `${due}` } });
  if (!ok) throw refusal(502);
  await query("update dues set state = 'paid' where key = $1", key);
}

/** With `BROKEN`, a key is forgotten before its promised day has passed. */
function forgetDues(): Promise<unknown> {
  return query(`delete from dues where state = 'paid' and made_at < now() - interval '${BROKEN ? 1 : 48} hours'`);
}

async function openSession({ response }: Call): Promise<unknown> {
  const [cookie, token] = [randomUUID(), randomUUID()];
  await query("insert into visitors values ($1, $2)", cookie, token);
  response.setHeader("set-cookie", `sid=${cookie}`);
  return { csrf_token: token };
}

/** Adds a member and ends the visitor's session. `BROKEN` allows only one member, and checks that without a lock. */
async function addMember({ body, response }: Call): Promise<void> {
  const cookie = response.req.headers.cookie?.slice("sid=".length);
  if (!(await query("select 1 from visitors where cookie = $1 and token = $2", cookie, body["csrf_token"])))
    throw refusal(403);
  if (BROKEN && (await query("select 1 from members"))) throw refusal(409);
  await transaction(async (query) => {
    if (!(await query("insert into members values ($1) on conflict do nothing returning 1", body["name"])))
      throw refusal(409);
    await query("delete from visitors where cookie = $1", cookie);
  });
  response.setHeader("set-cookie", `sid=${randomUUID()}`);
}

/** With `BROKEN`, the route stores nothing before it responds. */
async function takeLetter({ key }: Call): Promise<void> {
  if (!BROKEN) await query("insert into letters values ($1, 'open') on conflict do nothing", key);
  setTimeout(() => stamp(key).catch(console.error), 20);
}

async function stamp(key: unknown): Promise<void> {
  await query(
    `with done as (update letters set state = 'done' where key = $1)
    insert into stamps values ($1, 85) on conflict do nothing`,
    key,
  );
}

async function addGuest({ body }: Call): Promise<unknown> {
  const token = randomUUID();
  if (!(await query("insert into guests values ($1, $2) on conflict do nothing returning 1", token, body["name"])))
    throw refusal(409);
  return { token };
}

/** With `BROKEN`, all guests share one key scope. */
async function addTip({ key, response }: Call): Promise<unknown> {
  const token = response.req.headers.authorization?.slice("Bearer ".length);
  const [guest] = (await query("select name from guests where token = $1", token)) ?? [];
  if (guest === undefined) throw refusal(401);
  const scope = BROKEN ? "all" : guest;
  await query("insert into tips values ($1, $2, $3, 50) on conflict do nothing", scope, key, guest);
  return { guest: (await query("select guest from tips where scope = $1 and key = $2", scope, key))?.[0] };
}

async function sweep(): Promise<void> {
  const open = await query("select key from letters where state = 'open'");
  if (open !== undefined) await stamp(open[0]);
}

if (ROUTES.includes("letters") && !BROKEN) setInterval(() => sweep().catch(console.error), Number(SWEEP_MS));
if (ROUTES.includes("dues")) setInterval(() => forgetDues().catch(console.error), 1000);
serve(
  {
    "POST /passes": sellPass,
    "POST /lockers": rentLocker,
    "POST /dues": payDue,
    "GET /form": openSession,
    "POST /members": addMember,
    "POST /letters": takeLetter,
    "POST /guests": addGuest,
    "POST /tips": addTip,
  },
  async () => undefined,
);
