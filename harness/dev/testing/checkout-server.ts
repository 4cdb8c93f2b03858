/**
 * A checkout on PostgreSQL: it stores a payment and the items of an order. It is correct, unless `DEFECT` names one of these:
 *
 * - `payment-first`: the payment commits alone, so a retry after a failure finds it and is refused.
 * - `payment-before-key`: it looks for a payment before it looks at the key, and refuses duplicates of a success.
 * - `items-kept`: it commits the items before an invalid one.
 */
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

type Reply = readonly [status: number, body: object];
type Items = readonly { readonly count: number; readonly note: string }[];

const { DEFECT, DATABASE_URL, PORT } = process.env;
const PAID: Reply = [400, { code: "payment_already_exists" }];

const pool = new pg.Pool({ connectionString: DATABASE_URL });
// Ignore connection errors here. The query on a lost connection also fails, so the request gets a 500.
pool.on("error", () => undefined).on("connect", (client) => client.on("error", () => undefined));
await pool.query(`select pg_advisory_xact_lock(1);
  create table if not exists orders (key text primary key);
  create table if not exists payments (key text primary key, note text);
  create table if not exists items (note text)`);

async function checkOut(client: pg.PoolClient, key: string, items: Items): Promise<Reply> {
  const hasRow = async (sql: string, ...values: unknown[]) =>
    (await client.query(sql, [key, ...values])).rowCount === 1;
  const pay = () => hasRow("insert into payments values ($1, $2) on conflict do nothing", items[0]?.note);
  const done: Reply = [201, { id: key }];
  if (DEFECT === "payment-before-key" && (await hasRow("select 1 from payments where key = $1"))) return PAID;
  if (await hasRow("select 1 from orders where key = $1")) return done;
  if (DEFECT === "payment-first" && !(await pay())) return PAID;
  await client.query("begin");
  for (const { count, note } of items) {
    if (count < 1) {
      await client.query(DEFECT === "items-kept" ? "commit" : "rollback");
      return [400, { code: "invalid_count" }];
    }
    await client.query("insert into items values ($1)", [note]);
  }
  await pay();
  const isFirst = await hasRow("insert into orders values ($1) on conflict do nothing");
  await client.query(isFirst ? "commit" : "rollback");
  return done;
}

createServer(async (request, response) => {
  if (request.method === "GET") return response.end();
  let client: pg.PoolClient | undefined;
  try {
    const { items } = (await json(request)) as { items: Items };
    client = await pool.connect();
    const [status, body] = await checkOut(client, String(request.headers["idempotency-key"]), items);
    client.release();
    return response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  } catch {
    client?.release(true);
    return response.writeHead(500).end();
  }
}).listen(Number(PORT), "127.0.0.1");
