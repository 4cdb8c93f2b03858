/**
 * A test service that pays out through a bank without idempotency keys. The first path segment names the route's bug,
 * or is `right`. When a retry takes over an expired lease, it first asks the bank whether the transfer exists.
 */
import { randomUUID } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const { PORT, DATABASE_URL, BANK } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
// Ignore pool errors. Trials cut connections, and the query on a cut connection also gets the error.
pool.on("error", () => undefined);
await pool.query(`
  create table if not exists sessions (token text primary key, name text);
  create table if not exists idempotency_keys (key text primary key, hash text, lease_until timestamptz, wire text);
  create table if not exists payouts (id serial primary key, owner text, path text, amount int, currency text, urgent boolean, wire text)`);

type Reply = readonly [status: number, body?: object];

async function bank(path: string, sent?: object) {
  const response = await fetch(BANK + path, sent && { method: "POST", body: JSON.stringify(sent) });
  if (!response.ok) throw new Error(`the bank responded with ${response.status}`);
  return (await response.json()) as { id: string; wires: { id: string }[] };
}

async function payOut(path: string, token: string, key: string, body: Record<string, unknown>): Promise<Reply> {
  const [, mistake] = path.split("/");
  const { amount, currency, urgent = false } = body;
  const user = (await pool.query("select name from sessions where token = $1", [token])).rows[0]?.name;
  if (user === undefined) return [401];
  if (!["SEK", "NOK"].includes(String(currency))) return [400];
  const scoped = `${mistake === "careless" ? token : user} ${mistake} ${key}`;
  const hash = String(mistake === "careless" ? amount : [path, amount, currency, urgent]);
  const claim = await pool.query(
    `insert into idempotency_keys as old values ($1, $2, now() + interval '30 seconds') on conflict (key) do update
     set lease_until = ${mistake === "unrenewed" ? "old" : "excluded"}.lease_until where old.wire is null and old.hash = $2 and old.lease_until < now()
     returning xmax <> 0 as taken`,
    [scoped, hash],
  );
  if (claim.rowCount === 0) {
    const pattern = mistake === "leaky" ? `% ${key}` : scoped;
    const [old] = (
      await pool.query("select hash, wire from idempotency_keys where key like $1 order by lease_until", [pattern])
    ).rows;
    return old.hash !== hash ? [422] : old.wire ? [201, { id: old.wire }] : [409];
  }
  const reference = `${mistake === "unscoped" ? "" : user}${key}`;
  const ask = async () => (await bank(`/wires?reference=${reference}`)).wires[0];
  const isAsking = claim.rows[0].taken && mistake !== "blind";
  const found = isAsking && (await (mistake === "hopeful" ? ask().catch(() => undefined) : ask()));
  const { id } = found || (await bank("/wires", { amount, currency, reference }));
  const { rowCount } = await pool.query(
    `with done as (update idempotency_keys set wire = $2 where key = $1 and wire is null returning 1)
     insert into payouts (wire, owner, path, amount, currency, urgent) select $2, $3, $4, $5, $6, $7 from done`,
    [scoped, id, user, path, amount, currency, urgent],
  );
  return rowCount === 0 ? [409] : [201, { id }];
}

async function handle(request: IncomingMessage): Promise<Reply> {
  const { method, url = "", headers } = request;
  if (method === "GET") return [200];
  const body = (await json(request)) as Record<string, unknown>;
  if (url !== "/login") return payOut(url, String(headers.authorization), String(headers["idempotency-key"]), body);
  const token = randomUUID();
  await pool.query("insert into sessions values ($1, $2)", [token, body["username"]]);
  return [200, { token }];
}

createServer(async (request, response) => {
  const [status, body = {}] = await handle(request).catch((): Reply => [503]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(PORT), "127.0.0.1");
