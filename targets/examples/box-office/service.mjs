// A box office without idempotency keys: invoices, a billing run for memberships, and seats. `steps.mjs` has the guards.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";
import { STEPS } from "./steps.mjs";

const SCHEMA = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists invoices (id serial primary key, note text, amount int, status text default 'open');
  create table if not exists memberships (id serial primary key, name text, fee int, due_on date default current_date);
  create table if not exists shows (id serial primary key, title text, price int, seats int, sold int default 0);
  create table if not exists tickets (id serial primary key, show_id int references shows, buyer text);
  create table if not exists payments (
    id serial primary key, invoice_id int references invoices, show_id int references shows, amount int);
  commit`;

/** Stands in for a login. */
const BUYERS = { "Bearer ann-token": "ann", "Bearer ben-token": "ben" };

const reply = (status, value) => ({ status, body: JSON.stringify(value) });

export async function serve(changes = {}) {
  const steps = { ...STEPS, ...changes };
  const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
  pool.on("error", () => undefined);
  pool.on("connect", (client) => client.on("error", () => undefined));
  await pool.query(SCHEMA);
  createServer(async (request, response) => {
    const { status, body } = await handle(pool, steps, request).catch(() => reply(500, { error: "please try again" }));
    response.writeHead(status, { "content-type": "application/json" }).end(body);
  }).listen(Number(process.env.PORT), "127.0.0.1");
}

async function handle(pool, steps, request) {
  const body = JSON.parse((await text(request)) || "{}");
  const [id] = /\d+/.exec(request.url) ?? [];
  const create = async (sql, ...values) => reply(201, (await pool.query(`${sql} returning id`, values)).rows[0]);
  switch (`${request.method} ${request.url.replace(/\d+/, ":id")}`) {
    case "GET /health":
      return reply(200, {});
    case "POST /invoices":
      return create("insert into invoices (note, amount) values ($1, $2)", body.note, body.amount);
    case "POST /memberships":
      return create("insert into memberships (name, fee) values ($1, $2)", body.name, body.fee);
    case "POST /shows":
      return create("insert into shows (title, price, seats) values ($1, $2, $3)", body.title, body.price, body.seats);
    case "POST /invoices/:id/pay":
      return (await steps.payInvoice(pool, id))
        ? reply(200, { status: "paid" })
        : reply(409, { error: "already paid" });
    case "POST /cron/billing":
      return bill(pool, steps);
    case "POST /shows/:id/tickets":
      return book(pool, steps, id, BUYERS[request.headers.authorization]);
    default:
      return reply(404, { error: "no such route" });
  }
}

async function bill(pool, steps) {
  const due = await pool.query("select id, name, fee from memberships where due_on <= current_date order by id");
  for (const membership of due.rows) await steps.billMembership(pool, membership);
  return reply(200, {});
}

async function book(pool, steps, show, buyer) {
  if (buyer === undefined) return reply(401, { error: "please log in" });
  return (await steps.bookSeat(pool, show, buyer)) ? reply(201, { buyer }) : reply(409, { error: "sold out" });
}
