/**
 * A test service whose routes share a table of keys. Any request may take over a claim after its lease of 30 s.
 *
 * With `BROKEN`, each route has a defect that shows only while a key is unfinished:
 * - `POST /orders` stores its response under the claim of another request.
 * - `POST /tips` has a timeout in place of the lease, and then frees its key while the handler goes on.
 * - `POST /gifts` has no claim. The loser of a race replays the winner, and does not compare their payloads.
 */
import { randomUUID } from "node:crypto";
import { type Call, query, refusal, serve, transaction } from "./studio-kit.ts";

const isBroken = process.env["BROKEN"] !== undefined;
const TIMEOUT_MS = 20_000;

await transaction((query) =>
  query(`select pg_advisory_xact_lock(1);
    create table if not exists idempotency_keys (key text primary key, sent text, result json, token uuid, expires_at timestamptz);
    create table if not exists orders (id serial primary key, cents int, request text unique);
    create table if not exists tips (id serial primary key, cents int, request text unique);
    create table if not exists gifts (id serial primary key, cents int)`),
);

async function replay({ key, sent }: Call, compares = true): Promise<unknown> {
  const [known, result] = (await query("select sent, result from idempotency_keys where key = $1", key)) ?? [];
  if (compares && known !== sent) throw refusal(422);
  if (!result) throw refusal(409);
  return result;
}

/** Resolves to the token of the claim, or to undefined if the key is taken. */
async function claim({ key, sent }: Call, lease = "30 s"): Promise<unknown> {
  const row = await query(
    `insert into idempotency_keys values ($1, $2, null, $3, now() + $4::interval) on conflict (key) do update
      set sent = $2, token = $3, expires_at = excluded.expires_at where idempotency_keys.expires_at < now() returning token`,
    key,
    sent,
    randomUUID(),
    lease,
  );
  return row?.[0];
}

async function finish({ key, sent, body }: Call, table: string, token: unknown, request = key + sent) {
  const [id, cents] =
    (await query(
      `insert into ${table} (cents, request) values ($1, $2) on conflict (request) do update set request = $2 returning id, cents`,
      body["cents"],
      request,
    )) ?? [];
  await query(
    "update idempotency_keys set result = $2, expires_at = now() + interval '24 h' where key = $1 and token = coalesce($3, token)",
    key,
    { id, cents },
    token,
  );
  return { id, cents };
}

async function order(call: Call): Promise<unknown> {
  const token = await claim(call);
  return token ? finish(call, "orders", isBroken ? null : token) : replay(call);
}

async function tip(call: Call): Promise<unknown> {
  const token = await claim(call, isBroken ? "24 h" : undefined);
  if (!token) return replay(call);
  const timer = setTimeout(async () => {
    if (isBroken) await query("delete from idempotency_keys where key = $1", call.key);
    call.response.writeHead(503).end();
  }, TIMEOUT_MS);
  return finish(call, "tips", token, isBroken ? String(token) : undefined).finally(() => clearTimeout(timer));
}

async function gift(call: Call): Promise<unknown> {
  if (await query("select key from idempotency_keys where key = $1", call.key)) return replay(call);
  return transaction(async (query) => {
    const [id, cents] =
      (await query("insert into gifts (cents) values ($1) returning id, cents", call.body["cents"])) ?? [];
    await query("insert into idempotency_keys values ($1, $2, $3)", call.key, call.sent, { id, cents });
    return { id, cents };
  }).catch((error) => (error.code === "23505" ? replay(call, !isBroken) : Promise.reject(error)));
}

serve({ "POST /orders": order, "POST /tips": tip, "POST /gifts": gift }, async () => undefined);
