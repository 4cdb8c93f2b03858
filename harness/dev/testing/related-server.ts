/**
 * Correct and broken handlers for several messages about one object. The first path segment selects the handler.
 * Webhooks look like Stripe events, and `GET /<receiver>/return?id=` is the page to which a browser returns.
 */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const TABLES = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists seen (id text primary key, type text, at timestamptz default now());
  create table if not exists grants (id serial primary key, payment text, credits int, once text unique);
  create table if not exists seats (event text primary key, holder text);
  create table if not exists accounts (name text primary key, balance int);
  create table if not exists paid (payment text primary key);
  create table if not exists orders (id serial primary key, name text unique, status text, until timestamptz);
  create table if not exists plans (id text primary key, status text, seats int, at bigint, version int, last_type text);
  create table if not exists steps (id serial primary key, plan text, status text, at bigint);
  create table if not exists work (id serial primary key, receiver text, payload jsonb, done boolean default false);
  insert into accounts values ('shop', 0) on conflict do nothing;
  commit`;
const POLL_MS = 100;
const RACE_MS = 50;

interface Event {
  readonly id?: string;
  readonly type: string;
  readonly created: number;
  readonly data: { readonly object: { readonly id: string; readonly status?: string; readonly seats?: number } };
}
type Query = (sql: string, ...values: unknown[]) => Promise<pg.QueryResult>;
/**
 * An event handler. It may resolve to an HTTP status to reject the event, or to a callback that runs after the commit.
 */
type Receiver = (query: Query, event: Event) => Promise<unknown>;

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("error", () => undefined);
await pool.query(TABLES);

async function mail(subject: string, id: string): Promise<void> {
  const { ok } = await fetch(`${process.env["MAIL_URL"]}/send`, {
    method: "POST",
    body: JSON.stringify({ subject, id }),
  });
  if (!ok) throw new Error("the mail was not sent");
}
const isFirst = async (query: Query, id: string): Promise<boolean> =>
  (await query("insert into paid values ($1) on conflict do nothing", id)).rowCount === 1;
const credit = () => pool.query("update accounts set balance = balance + 50");
const creditLater = () => setTimeout(credit, POLL_MS);

const fulfil =
  (lock: string): Receiver =>
  async (query, { data: { object } }) => {
    const { rows } = await query(`select status from orders where id = $1 ${lock}`, Number(object.id));
    if (rows[0]?.status !== "pending") return;
    const extended = "coalesce(until, now()) + interval '30 days'";
    await query(`update orders set status = 'paid', until = ${extended} where id = $1`, Number(object.id));
  };

const store =
  (condition: string): Receiver =>
  async (query, { type, created, data: { object } }) => {
    const { rowCount } = await query(
      `insert into plans values ($1, $2, $3, $4, 1, $5) on conflict (id) do update
       set status = $2, seats = $3, at = $4, version = plans.version + 1, last_type = $5 ${condition}`,
      ...[object.id, object.status, object.seats, created, type],
    );
    if (rowCount === 1) await append(query, { type, created, data: { object } });
    if (rowCount === 1 && object.status === "active") await mail("welcome", object.id);
  };
const skipStale = store("where plans.at < $4");

const append: Receiver = (query, { created, data: { object } }) =>
  query("insert into steps (plan, status, at) values ($1, $2, $3)", object.id, object.status, created);

const inJob =
  (receiver: string): Receiver =>
  (query, { id: _, ...event }) =>
    query("insert into work (receiver, payload) values ($1, $2)", receiver, event);

const pay =
  (whenMissing: number | undefined): Receiver =>
  async (query, { data: { object } }) =>
    (await query("update orders set status = 'paid' where name = $1", object.id)).rowCount === 0 ? whenMissing : null;

const RECEIVERS: Readonly<Record<string, Receiver>> = {
  "grant-twice": (query, { data }) => query("insert into grants (payment, credits) values ($1, 50)", data.object.id),
  "grant-once": (query, { data }) =>
    query("insert into grants (payment, credits, once) values ($1, 50, $1) on conflict do nothing", data.object.id),
  "grant-race": async (query, { data }) => {
    const { rowCount } = await query("select from grants where payment = $1", data.object.id);
    await sleep(RACE_MS);
    if (rowCount === 0) await query("insert into grants (payment, credits) values ($1, 50)", data.object.id);
  },
  // Only `invoice.paid` grants credits, and it swallows errors. PostgreSQL then turns the commit into a rollback.
  swallow: async (query, { type, data }) =>
    type === "invoice.paid" &&
    query("insert into grants (payment, credits) values ($1, 50)", data.object.id).catch(() => undefined),
  "seat-by-event": (query, { id, data }) => query("insert into seats values ($1, $2)", id, data.object.id),
  "balance-twice": credit,
  "late-balance-twice": async () => creditLater,
  "late-balance-once": async (query, { data }) => (await isFirst(query, data.object.id)) && creditLater,
  "two-mails": async (query, { type, data }) =>
    (await isFirst(query, type + data.object.id)) && mail(type, data.object.id),
  "mail-twice": (_, { data }) => mail("receipt", data.object.id),
  "fulfil-race": fulfil(""),
  "fulfil-locked": fulfil("for update"),
  "job-grant-twice": inJob("grant-twice"),
  "job-grant-once": inJob("grant-once"),
  overwrite: store(""),
  "skip-stale": skipStale,
  "job-overwrite": inJob("overwrite"),
  "job-skip-stale": inJob("skip-stale"),
  fetch: async (query, event) => {
    const response = await fetch(`${process.env["STRIPE_URL"]}/v1/subscriptions/${event.data.object.id}`);
    if (!response.ok) return 500;
    return store("")(query, { ...event, data: { object: (await response.json()) as Event["data"]["object"] } });
  },
  resurrect: (query, { data: { object } }) =>
    object.status === "canceled"
      ? query("delete from plans where id = $1", object.id)
      : query("insert into plans (id) values ($1) on conflict do nothing", object.id),
  "last-row": append,
  "newest-row": append,
  "early-dropped": pay(undefined),
  "early-refused": pay(409),
};

async function inTransaction(work: (query: Query) => Promise<unknown>): Promise<number> {
  const client = await pool.connect();
  try {
    await client.query("begin");
    const status = await work((sql, ...values) => client.query(sql, values));
    await client.query(typeof status === "number" ? "rollback" : "commit");
    client.release();
    if (typeof status === "function") status();
    return typeof status === "number" ? status : 200;
  } catch (error) {
    console.error(error);
    client.release(true);
    return 500;
  }
}

async function respond(url: URL, body: string): Promise<readonly [number, unknown?]> {
  const [, name = "", action] = url.pathname.split("/");
  const [receiver, id] = [RECEIVERS[name], url.searchParams.get("id") ?? ""];
  if (receiver === undefined) return [name === "health" ? 200 : 404];
  if (action === "orders") {
    const sql = "insert into orders (name, status) values ($1, 'pending') on conflict (name) do update set name = $1";
    return [201, (await pool.query(`${sql} returning id`, [JSON.parse(body).name])).rows[0]];
  }
  if (action === "state") {
    const sql = `select status from steps where plan = $1 order by ${name === "last-row" ? "id" : "at"} desc limit 1`;
    return [200, (await pool.query(sql, [id])).rows[0]];
  }
  if (action === "return")
    return [await inTransaction((query) => receiver(query, { type: "page", created: 0, data: { object: { id } } }))];
  const event: Event = JSON.parse(body);
  const status = await inTransaction(async (query) => {
    const { rowCount } = await query("insert into seen values ($1, $2) on conflict do nothing", event.id, event.type);
    return rowCount === 1 && !event.type.includes("unknown") ? receiver(query, event) : null;
  });
  return [status];
}

createServer(async (request, response) => {
  const [status, body = {}] = await respond(new URL(request.url ?? "", "http://localhost"), await text(request));
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(process.env["PORT"]), "127.0.0.1");

const NEXT_JOB = `
  update work set done = true
  where id = (select id from work where not done order by id limit 1 for update skip locked) returning *`;
for (;;) {
  let hasWorked = false;
  await inTransaction(async (query) => {
    const [job] = (await query(NEXT_JOB)).rows;
    hasWorked = job !== undefined;
    await RECEIVERS[job?.receiver]?.(query, job.payload);
  });
  if (!hasWorked) await sleep(POLL_MS);
}
