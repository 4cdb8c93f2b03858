/**
 * A test service that sells each ticket once, without idempotency keys. With `DEFECT=races`, it reads the ticket
 * without a lock. With `DEFECT=claims-first`, it marks the ticket as sold before it writes the sale. `POST /sell-all`
 * is a scheduled job that sells all open tickets. `POST /sell-all/NAME` runs that job under the advisory lock NAME.
 */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const TABLES = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists tickets (id uuid primary key default gen_random_uuid(), name text, status text default 'open', sent_at timestamptz);
  create table if not exists sales (id serial primary key, ticket_id uuid references tickets, amount int);
  commit`;
const RACE_MS = 50;
const DEFECT = process.env["DEFECT"];

type Response = readonly [status: number, body?: unknown];

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
pool.on("error", () => undefined);
await pool.query(TABLES);

const CLAIM = "update tickets set status = 'sold' where id = $1 and status = 'open' returning id";
const SALE = "insert into sales (ticket_id, amount) values ($1, 2500) returning *";

/** Resolves to the sale, or to undefined if the ticket is already sold. */
async function sell(id: string): Promise<unknown> {
  if (DEFECT === undefined) {
    const sale = "insert into sales (ticket_id, amount) select id, 2500 from claimed returning *";
    return (await pool.query(`with claimed as (${CLAIM}) ${sale}`, [id])).rows[0];
  }
  const check = DEFECT === "races" ? "select id from tickets where id = $1 and status = 'open'" : CLAIM;
  if ((await pool.query(check, [id])).rowCount === 0) return undefined;
  await sleep(RACE_MS);
  return (await pool.query(`with claimed as (${CLAIM}) ${SALE}`, [id])).rows[0];
}

/** Sends at most one mail per ticket. If sending fails, the ticket stays claimed, so a retry gets a 409. */
async function mail(id: string): Promise<Response> {
  if ((await pool.query(CLAIM, [id])).rowCount === 0) return [409, { error: "already sent" }];
  await fetch(`${process.env["MAIL_URL"]}/send`, { method: "POST", body: JSON.stringify({ id }) });
  await pool.query("update tickets set status = 'sent', sent_at = now() where id = $1", [id]);
  return [200, { id }];
}

async function sellAll(): Promise<Response> {
  for (const ticket of (await pool.query("select id from tickets where status = 'open'")).rows) await sell(ticket.id);
  return [200];
}

async function underLock(name: string, work: () => Promise<Response>): Promise<Response> {
  const client = await pool.connect();
  try {
    await client.query("select pg_advisory_lock(hashtext($1))", [name]);
    return await work();
  } finally {
    // Close the connection, which releases the advisory lock.
    client.release(true);
  }
}

async function respond(path: string, body: string): Promise<Response> {
  const [, first, id, action] = path.split("/");
  if (first === "health") return [200];
  if (first === "sell-all") return id === undefined ? sellAll() : underLock(id, sellAll);
  if (id === undefined)
    return [
      201,
      (await pool.query("insert into tickets (name) values ($1) returning *", [JSON.parse(body).name])).rows[0],
    ];
  if (action === "mail") return mail(id);
  const sale = await sell(id);
  return sale === undefined ? [409, { error: `ticket ${id} is already sold` }] : [201, sale];
}

createServer(async (request, response) => {
  const { url = "", headers } = request;
  const isKeyed = url.endsWith("/sell") && headers["idempotency-key"] !== undefined && DEFECT === undefined;
  const [status, body = {}] = isKeyed ? [400] : await respond(url, await text(request)).catch((): Response => [500]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(Number(process.env["PORT"]), "127.0.0.1");
