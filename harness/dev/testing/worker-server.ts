/**
 * A test service that accepts orders, and pays each in a background job. Its argument selects a role: `api` serves
 * HTTP, and `worker` polls the job table. With `unnamed`, the job runs in the API process and only adds to a balance.
 * `DEFECT` selects one bug.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";

const { DEFECT = "none", PORT, DATABASE_URL } = process.env;
const [role] = process.argv.slice(2);
const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));

const SCHEMA = `
  create table orders (id serial primary key, key text unique, reference text, amount int);
  create table jobs (order_id int primary key references orders, is_done bool default false, until timestamptz);
  create table payouts (id serial primary key, order_id int references orders, amount int);
  create table accounts (id int primary key, balance bigint);
  insert into accounts values (1, 0)`;
const DUE = "select order_id from jobs where not is_done and (until is null or until < now()) limit 1";
const CLAIM = `update jobs set until = now() + interval '1 second' where order_id = (${DUE} for update skip locked) returning order_id`;
const PAY = "insert into payouts (order_id, amount) select id, amount from orders where id";
const FINISH = "update jobs set is_done = true where order_id = $1";

if (role === "migrate") await pool.query(SCHEMA).then(() => pool.end());
else if (role === "worker") for (;;) await runJob().then(pause, () => pause(false));
else serve();

async function pause(hasWorked: boolean): Promise<void> {
  if (!hasWorked) await sleep(50);
}

async function runJob(): Promise<boolean> {
  const [job] = (await pool.query<{ order_id: number }>(DEFECT === "no-claim" ? DUE : CLAIM)).rows;
  if (job === undefined) return false;
  const finish = () => pool.query(FINISH, [job.order_id]);
  const pay = () => pool.query(`${PAY} = $1`, [job.order_id]);
  if (DEFECT === "done-first") await finish().then(pay);
  else if (DEFECT === "none")
    await pool.query(`with done as (${FINISH} and not is_done returning 1) ${PAY} = $1 and exists (table done)`, [
      job.order_id,
    ]);
  else await pay().then(finish);
  return true;
}

function serve(): void {
  createServer(async (request, response) => {
    if (request.method === "GET") return response.end();
    const body = await order(request.headers["idempotency-key"], await json(request).catch(() => ({}))).catch(
      () => null,
    );
    return response
      .writeHead(body === null ? 500 : 201, { "content-type": "application/json" })
      .end(JSON.stringify(body));
  }).listen(Number(PORT), "127.0.0.1");
}

async function order(key: unknown, given: unknown): Promise<object> {
  const { reference, amount } = given as { reference: string; amount: number };
  const insert = "insert into orders (key, reference, amount) values ($1, $2, $3) on conflict do nothing returning id";
  const sql = role === "unnamed" ? insert : `with added as (${insert}) insert into jobs (order_id) table added`;
  const { rowCount } = await pool.query(sql, [key, reference, amount]);
  if (role === "unnamed" && (rowCount === 1 || DEFECT === "each-retry")) {
    const credit = () => pool.query("update accounts set balance = balance + $1", [amount]).catch(() => undefined);
    setTimeout(credit, 100);
  }
  return (await pool.query("select id, amount from orders where key = $1", [key])).rows[0];
}
