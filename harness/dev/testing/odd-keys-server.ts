/** An order API whose routes differ in how they treat odd keys and refused requests. Each is safe with a UUID. */
import { createHash } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

type Reply = readonly [status: number, body: object];

const UUID = /^[\da-f-]{36}$/i;

const digestOf = (key: string): Buffer => createHash("sha256").update(key).digest();

/** The name under which a route stores a key. Without a name, the request runs unprotected. */
const NAMES: Readonly<Record<string, (key: string) => string | undefined>> = {
  "/hashes": (key) => digestOf(key).toString("hex"),
  "/hashes-to-long": (key) => digestOf(key).toString("hex", 0, 8),
  "/hashes-to-hex": (key) => digestOf(key).toString("hex", 0, 4),
  "/hashes-to-int": (key) => String(digestOf(key).readInt32BE()),
  "/shards": (key) => `${digestOf(key).readUInt32BE()} ${key}`,
  "/skips-long": (key) => (key.length > 128 ? undefined : key),
  "/skips-short": (key) => (key.length < 16 ? undefined : key),
  "/cuts": (key) => key.slice(0, 64),
  "/keeps-end": (key) => key.slice(-36),
  "/strips": (key) => key.replace(/[^\w:-]/g, "_"),
  "/folds-hex": (key) => key.toLowerCase(),
  "/folds-mixed": (key) => key.toLowerCase(),
};

const INVALID: Reply = [400, { error: "expected a positive amount" }];

/** These routes validate the payload before they look up the key. Each runs its statement for an invalid payload. */
const ON_INVALID: Readonly<Record<string, string>> = {
  "/validates-first": "delete from idempotency_keys where name = $1 and reply is null",
  "/frees-used-key": "delete from idempotency_keys where name = $1",
  "/overwrites-reply": `update idempotency_keys set reply = '${JSON.stringify(INVALID)}' where name = $1`,
};

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("error", () => undefined);
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists orders (id serial primary key, item text, amount numeric);
  create table if not exists idempotency_keys (name varchar(300) primary key, payload text, reply json)`);

async function respond({ url = "", headers }: IncomingMessage, payload: string): Promise<Reply> {
  const key = String(headers["idempotency-key"]);
  if (url === "/only-uuids" && !UUID.test(key)) return [400, { error: "expected a UUID" }];
  const own = url in NAMES ? NAMES[url]?.(key) : key;
  if (own === undefined) return order(payload);
  const name = `${url} ${own}`;
  if (url in ON_INVALID && JSON.parse(payload).amount < 0) {
    await pool.query(ON_INVALID[url] ?? "", [name]);
    return INVALID;
  }
  const [stored] = (await pool.query("select * from idempotency_keys where name = $1", [name])).rows;
  if (stored) return replyToUsedKey(url, stored, payload);
  const claim = (one: string) => pool.query("insert into idempotency_keys values ($1, $2)", [one, payload]);
  if (url !== "/claims-late") await claim(name);
  const reply = await order(payload);
  if (url === "/claims-late") await claim(name);
  if (url === "/locks-by-suffix") await claim(`${name}:lock`);
  if (url === "/drops-long-reply" && JSON.stringify(reply).length > 255)
    await pool.query("delete from idempotency_keys where name = $1", [name]);
  if (url !== "/keeps-claim" || reply[0] < 400)
    await pool.query("update idempotency_keys set reply = $2 where name = $1", [name, JSON.stringify(reply)]);
  return reply;
}

function replyToUsedKey(url: string, stored: { payload: string; reply: Reply | null }, payload: string): Reply {
  if (url === "/refuses-repeats") return [409, { error: "duplicate request" }];
  if (url === "/forgets-refusal" && stored.reply?.[0] === 400) return [200, { received: true }];
  const amountIn = (text: string): number => Math.round(JSON.parse(text).amount);
  if (url === "/rounds" && stored.reply && amountIn(stored.payload) === amountIn(payload) && payload.includes("."))
    return stored.reply;
  const joined = (text: string): string => Object.values(JSON.parse(text)).join("");
  if (url === "/joins" && stored.reply && joined(stored.payload) === joined(payload)) return stored.reply;
  const sorted = (text: string): string => String(Object.values(JSON.parse(text)).sort());
  if (url === "/sorts" && stored.reply && sorted(stored.payload) === sorted(payload)) return stored.reply;
  if (url === "/sorts-parties" && stored.reply && withSortedParts(stored.payload) === withSortedParts(payload))
    return stored.reply;
  if (url === "/sorts-tags" && stored.reply && withSortedTags(stored.payload) === withSortedTags(payload))
    return stored.reply;
  if (stored.payload !== payload) return [422, { error: "another payload" }];
  return stored.reply ?? [409, { error: "in progress" }];
}

function withSortedParts(payload: string): string {
  const { from, to, ...rest } = JSON.parse(payload);
  return JSON.stringify([rest, [from, to].map((one) => JSON.stringify(one)).sort()]);
}

function withSortedTags(payload: string): string {
  return JSON.stringify(JSON.parse(payload), (_, value) => (Array.isArray(value) ? value.toSorted() : value));
}

async function order(payload: string): Promise<Reply> {
  const { amount, from, tags, ...rest } = JSON.parse(payload);
  const item = from || tags ? `${rest.item} ${JSON.stringify(from ?? tags)}` : rest.item;
  if (amount < 0) return INVALID;
  const { rows } = await pool.query("insert into orders (item, amount) values ($1, $2) returning *", [item, amount]);
  return [201, rows[0]];
}

createServer(async (request, response) => {
  const [status, body] =
    request.method === "GET" ? [200, {}] : await respond(request, await text(request)).catch(() => [500, {}] as const);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(process.env["PORT"]), "127.0.0.1");
