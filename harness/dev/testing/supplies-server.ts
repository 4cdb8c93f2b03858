/**
 * A test service with resources that requests use up: a stock, a wallet, a ledger, and seats. It also has two
 * optimistic locks. `SEEDED` is the number of requests after which each resource runs out. `DEFECTS` is a
 * comma-separated list of the checks to break, such as `funds,chair`.
 */
import { createHash } from "node:crypto";
import { createServer, type IncomingMessage } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

type Sql = (text: string, ...values: unknown[]) => Promise<Record<string, unknown> | undefined>;
type Input = { id: string; user: string; tag: string; quantity: number; amount: number; seen: number };

const has = (defect: string): boolean => (process.env["DEFECTS"] ?? "").split(",").includes(defect);
const SEEDED = Number(process.env["SEEDED"]);

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists request_keys (key text primary key, response json);
  create table if not exists goods (code text primary key, pile int);
  create table if not exists parcels (id serial primary key, code text references goods, quantity int, phase text);
  create table if not exists purses (owner text primary key, coins int check (coins >= 0));
  create table if not exists bills (id serial primary key, worth int, phase text, turn int default 1);
  create table if not exists entries (id serial primary key, owner text, amount int);
  create table if not exists courses (id int primary key, chairs int);
  create table if not exists places (id serial primary key, course int references courses, owner text, amount int);
  insert into goods values ('lamp', ${4 * SEEDED}) on conflict do nothing;
  insert into purses values ('ann', ${700 * SEEDED}) on conflict do nothing;
  insert into entries values (0, 'ann', ${300 * SEEDED}) on conflict do nothing;
  insert into courses values (7, ${SEEDED}) on conflict do nothing`);

const tagOf = (body: unknown): string =>
  `"${createHash("sha1")
    .update(JSON.stringify(body ?? null))
    .digest("hex")}"`;
const billOf = (sql: Sql, id: string) => sql("select * from bills where id = $1", id);

const ROUTES: Readonly<Record<string, (sql: Sql, input: Input) => Promise<unknown>>> = {
  "/": async () => ({}),
  "/parcels": async (sql, { quantity }) =>
    quantity <= 10 &&
    (await sql("update goods set pile = pile - $1 where pile >= $1 returning 1", quantity)) &&
    sql("insert into parcels (code, quantity, phase) values ('lamp', $1, 'packed') returning id", quantity),
  "/parcels/:id/send": (sql, { id }) =>
    sql("update parcels set phase = 'sent' where id = $1 and phase = 'packed' returning id", id),
  async "/parcels/:id/unpack"(sql, { id }) {
    const from = has("sent") ? ["packed", "sent"] : ["packed"];
    const parcel = await sql(
      "update parcels set phase = 'gone' where id = $1 and phase = any($2) returning *",
      id,
      from,
    );
    return parcel && sql("update goods set pile = pile + $1 returning code", parcel["quantity"]);
  },
  "/bills": (sql) => sql("insert into bills (worth, phase) values (700, 'open') returning *"),
  "/bills/:id": (sql, { id }) => billOf(sql, id),
  async "/bills/:id/pay"(sql, { id, tag, user }) {
    const from = has("paid") ? ["open", "paid"] : ["open"];
    return (
      tag === tagOf(await billOf(sql, id)) &&
      (await sql("update purses set coins = coins - 700 where owner = $1 and coins >= 700 returning 1", user)) &&
      sql("update bills set phase = 'paid', turn = turn + 1 where id = $1 and phase = any($2) returning *", id, from)
    );
  },
  async "/bills/:id/refund"(sql, { id, seen, user }) {
    const from = has("refunded") ? ["paid", "refunded"] : ["paid"];
    await sql("update purses set coins = coins + 700 where owner = $1", user);
    const update = "update bills set phase = 'refunded', turn = turn + 1";
    return sql(`${update} where id = $1 and phase = any($2) and turn = $3 returning *`, id, from, seen);
  },
  "/payouts": async (sql, { user, amount }) =>
    (await sql("select 1 from entries where owner = $1 having sum(amount) >= $2", user, has("funds") ? 1 : amount)) &&
    sql("insert into entries (owner, amount) values ($1, $2) returning id", user, -amount),
  async "/courses/:id/enrol"(sql, { id, user }) {
    const fits = `(select count(*) from places where course = $1) ${has("chair") ? "<=" : "<"} chairs`;
    return (
      (await sql(`select 1 from courses where id = $1 and ${fits}`, id)) &&
      sql("insert into places (course, owner, amount) values ($1, $2, 450) returning id", id, user)
    );
  },
};

async function handle(request: IncomingMessage): Promise<unknown> {
  const { url = "", method, headers } = request;
  const body = (method === "GET" ? {} : await json(request)) as Input;
  const input = { ...body, id: /\d+/.exec(url)?.[0] ?? "", user: "ann", tag: headers["if-match"] ?? "" };
  const [key, route] = [headers["idempotency-key"], ROUTES[url.replace(/\d+/, ":id")]];
  const client = await pool.connect();
  const sql: Sql = async (text, ...values) => (await client.query(text, values)).rows[0];
  try {
    await sql("begin");
    if (method === "GET") return await route?.(sql, input);
    await sql("select pg_advisory_xact_lock(1)");
    const known = await sql("select response from request_keys where key = $1", key);
    if (known) return known["response"];
    const result = await route?.(sql, input);
    if (result) await sql("insert into request_keys values ($1, $2)", key, result).then(() => sql("commit"));
    return result;
  } finally {
    await sql("rollback").finally(() => client.release());
  }
}

createServer((request, response) => {
  const respond = (status: number, body: unknown) =>
    response.writeHead(status, { "content-type": "application/json", etag: tagOf(body) }).end(JSON.stringify(body));
  handle(request).then(
    (body) => respond(body ? 200 : 422, body || { error: "not possible" }),
    () => respond(500, {}),
  );
}).listen(Number(process.env["PORT"]), "127.0.0.1");
