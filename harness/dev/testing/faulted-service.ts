/**
 * An order service on PostgreSQL or MySQL. Its argument chooses how it behaves under faults:
 *
 * - `dead-connections`: each connection that was cut costs one later request.
 * - `slow-reconnect`: it serves nothing for 5 s after a connection was cut.
 * - `never-recovers`: after that, every third request fails permanently.
 * - `commits-late`: it responds, and then commits the order with its claim.
 * - `shared-row`: each order locks one counter until its commit. `IDLE_MS` limits idle transactions.
 * - `retries-inside`: it commits a claim, then repeats the order until the database accepts it.
 * - `lease`, `lease-without-fence`: a claim expires after 1 s, and the order is a single statement. Without the fence, a
 *   request that lost its claim orders again.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { createPool } from "mysql2/promise";
import pg from "pg";

type Query = (sql: string, values?: string[]) => Promise<readonly unknown[]>;

const [behaviour] = process.argv.slice(2);
const { DATABASE_URL: url = "", IDLE_MS = "0", PORT } = process.env;
const POOL_SIZE = 10;
const mysql = url.startsWith("mysql") ? createPool({ uri: url, connectionLimit: POOL_SIZE }) : null;
const postgres = new pg.Pool({
  connectionString: url,
  max: POOL_SIZE,
  idle_in_transaction_session_timeout: Number(IDLE_MS),
});
const UNLESS_THERE = mysql ? "on duplicate key update name = name" : "on conflict do nothing";
let dead = 0;
let cutAt = -Infinity;
let requests = 0;

postgres.on("error", () => undefined);
postgres.on("connect", (client) => {
  client.on("error", () => undefined);
  client.once("error", () => {
    dead += 1;
    cutAt = performance.now();
  });
});

async function connect(): Promise<{ readonly query: Query; release(): void }> {
  if (mysql === null) {
    const client = await postgres.connect();
    return { query: async (sql, values) => (await client.query(sql, values)).rows, release: () => client.release() };
  }
  const client = await mysql.getConnection();
  const query: Query = async (sql, values) => [(await client.query(sql.replaceAll(/\$\d/g, "?"), values))[0]].flat();
  return { query, release: () => client.release() };
}

async function transaction<Result>(work: (query: Query) => Promise<Result>): Promise<Result> {
  const { query, release } = await connect();
  try {
    await query("begin");
    const result = await work(query);
    await query("commit");
    return result;
  } catch (error) {
    await query("rollback");
    throw error;
  } finally {
    release();
  }
}

function order(key: string, reference: string, isSlow: boolean): Promise<unknown> {
  return transaction(async (query) => {
    if (behaviour === "shared-row") await query("update counter set requests = requests + 1 where name = 'all'");
    await query(`insert into orders (name, reference) values ($1, $2) ${UNLESS_THERE}`, [key, reference]);
    if (isSlow) await sleep(400);
    return (await query("select id from orders where name = $1", [key]))[0];
  });
}

function orderAndCommitLate(key: string, reference: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    transaction(async (query) => {
      await query(`insert into claims values ($1) ${UNLESS_THERE}`, [key]);
      await query(`insert into orders (name, reference) values ($1, $2) ${UNLESS_THERE}`, [key, reference]);
      resolve((await query("select id from orders where name = $1", [key]))[0]);
      await sleep(50);
    }).catch(reject);
  });
}

/** Resolves to the order, or to null if another request holds the claim. */
async function orderWithLease(key: string, reference: string): Promise<unknown> {
  const find = async () =>
    (await postgres.query("select min(id) as id from orders where reference = $1 having count(*) > 0", [reference]))
      .rows[0];
  const { rowCount } = await postgres.query(
    "insert into leases values ($1, now()) on conflict (name) do update set since = now() where leases.since < now() - interval '1 s'",
    [key],
  );
  const found = await find();
  if (found !== undefined || rowCount === 0) return found ?? null;
  const name = behaviour === "lease" ? key : null;
  await postgres.query(`insert into orders (name, reference) values ($1, $2) ${UNLESS_THERE}`, [name, reference]);
  return find();
}

async function serve(key: string, reference: string, isSlow: boolean): Promise<unknown> {
  requests += 1;
  if (behaviour === "dead-connections" && dead > 0 && requests % 2 === 0) {
    dead -= 1;
    throw new Error("dead connection");
  }
  if (behaviour === "slow-reconnect" && performance.now() < cutAt + 5_000) throw new Error("reconnecting");
  if (behaviour === "never-recovers" && dead > 0 && requests % 3 === 0) throw new Error("dead connection");
  if (behaviour === "commits-late") return orderAndCommitLate(key, reference);
  if (behaviour?.startsWith("lease")) return orderWithLease(key, reference);
  if (behaviour !== "retries-inside") return order(key, reference, isSlow);
  await transaction((query) => query(`insert into claims values ($1) ${UNLESS_THERE}`, [key]));
  for (;;) {
    const placed = await order(key, reference, isSlow).catch(() => sleep(50, null));
    if (placed !== null) return placed;
  }
}

await transaction(async (query) => {
  if (mysql === null) await query("select pg_advisory_xact_lock(1)");
  await query("create table if not exists orders (id serial, name varchar(255) unique, reference text)");
  await query("create table if not exists claims (name varchar(255) primary key)");
  await query("create table if not exists leases (name varchar(255) primary key, since timestamp)");
  await query("create table if not exists counter (name varchar(9) primary key, requests int)");
  await query(`insert into counter values ('all', 0) ${UNLESS_THERE}`);
});

createServer(async (request, response) => {
  const send = (status: number, body: unknown) =>
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  if (request.method === "GET") return send(200, {});
  try {
    const { reference } = (await json(request)) as { reference: string };
    const placed = await serve(String(request.headers["idempotency-key"]), reference, "x-slow" in request.headers);
    if (placed === null) response.setHeader("retry-after", "1");
    return send(placed === null ? 409 : 201, placed);
  } catch (error) {
    return send(500, { error: String(error) });
  }
}).listen(Number(PORT), "127.0.0.1");
