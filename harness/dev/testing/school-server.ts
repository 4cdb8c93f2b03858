/**
 * A test service for a school. With `VERSION=broken`, it has defects that are easy to mistake for random variation.
 * With `VERSION=twin`, it is correct, but behaves in ways that resemble those defects.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const { VERSION, DATABASE_URL, BANK_URL, PORT } = process.env;
const [isBroken, isTwin] = [VERSION === "broken", VERSION === "twin"];
const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
const one = async (sql: string, ...values: unknown[]) => (await pool.query(sql, values)).rows[0];
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists courses (id serial primary key, title text unique, status text default 'open');
  create table if not exists pupils (id serial primary key, course_id int references courses, name text unique);
  create table if not exists denials (id serial primary key, course_id int references courses, reason text);
  create table if not exists fees (key text primary key, amount int);
  create table if not exists exports (id serial primary key, status text, began_at timestamptz default now())`);

async function call(path: string, body: object, key: string = crypto.randomUUID()) {
  const headers = { "content-type": "application/json", "idempotency-key": key };
  const response = await fetch(BANK_URL + path, { method: "POST", headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
}

let fees = 0;
type Handler = (id: string, body: Record<string, unknown>, key: string) => Promise<[status: number, body?: object]>;

const HANDLERS: Record<string, Handler> = {
  async courses(_, { title }) {
    const course = await one("insert into courses (title) values ($1) on conflict do nothing returning id", title);
    return course ? [201, course] : [409];
  },
  async enrol(id, { name }) {
    const { status } = await one("select status from courses where id = $1", id);
    if (status !== "open" && !isBroken) {
      if (isTwin) await one("insert into denials (course_id, reason) values ($1, 'closed')", id);
      return [409];
    }
    const sql = "insert into pupils (course_id, name) values ($1, $2) on conflict do nothing returning id";
    return [(await one(sql, id, name)) ? 201 : 409];
  },
  async close(id) {
    await one("update courses set status = 'closed' where id = $1 and status = 'open'", id);
    return [200];
  },
  async archive(id, { check }, key) {
    // The body contains a checksum of the key, so a copy of this request with a new key is refused.
    if (check !== [...key].reverse().join("").replaceAll("-", " ")) return [400];
    const sql = "update courses set status = 'archived' where id = $1 and status <> 'open' returning id";
    return [(await one(sql, id)) ? 200 : 409];
  },
  async fees(_, { amount }, key) {
    if (await one("select from fees where key = $1", key)) return [201];
    await call("/charges", { amount }, key);
    // Every third request for a fee calls the payment provider twice, as if it retried after a timeout.
    if (++fees % 3 === 0) await call("/charges", { amount }, isBroken ? undefined : key);
    await one("insert into fees values ($1, $2) on conflict do nothing", key, amount);
    return [201];
  },
  async exports() {
    const { id } = await one("insert into exports (status) values ('running') returning id");
    await one("update exports set status = 'done' where id = $1", id);
    return [201, { id }];
  },
};

const SWEEP = "update exports set status = 'failed' where status = 'running' and began_at < now() - interval '30 s'";
if (isTwin) setInterval(() => one(SWEEP).catch(console.error), 200);

createServer(async (request, response) => {
  if (request.method === "GET") return void response.end();
  const [, noun = "", id = "", verb = noun] = String(request.url).split("/");
  const handle = async () =>
    HANDLERS[verb]?.(id, (await json(request)) as Record<string, unknown>, String(request.headers["idempotency-key"]));
  const [status, body = {}] = (await handle().catch(() => undefined)) ?? [500];
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(PORT), "127.0.0.1");
