/**
 * `PUT /orders/{id}` without a key layer. The client makes the id, and the primary key lets one request insert the order.
 * Every other one waits for that insert, and then gets the order. Another order under the same id is refused.
 *
 * The insert is the whole operation, so it needs no transaction around it. PostgreSQL would end a transaction that is
 * idle on a busy machine, and the client would get an error.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { buildApp } from "../../reference/app.ts";
import { inTransaction } from "../../reference/idempotency/complete.ts";
import type { Json } from "../../reference/idempotency/json-value.ts";
import { Problem } from "../../reference/idempotency/problem.ts";
import { labWorkMs } from "../../reference/lab.ts";
import { type Order, orderOf } from "../../reference/orders/order.ts";
import { openPool } from "../../reference/pool.ts";
import { settingsOf } from "../../reference/settings.ts";

const TABLE = `
  create table if not exists client_orders (
    caller text, id uuid, reference text not null, amount numeric not null, currency text not null, item text not null,
    primary key (caller, id)
  )`;
/** Any number that no other advisory lock in the database uses. */
const TABLE_LOCK = 7_229_100_413;

const INSERT = `
  insert into client_orders (caller, id, reference, amount, currency, item)
  values ($1, $2, $3, $4, $5, $6)
  on conflict (caller, id) do nothing`;
const FIND = "select reference, amount, currency, item from client_orders where caller = $1 and id = $2";

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

const settings = settingsOf(process.env);
const pool = openPool(settings);
await inTransaction(pool, async (transaction) => {
  // `if not exists` alone can fail if two replicas check at the same moment.
  await transaction.query("select pg_advisory_xact_lock($1)", [TABLE_LOCK]);
  await transaction.query(TABLE);
});

// There are no key records to clean up.
const app = await buildApp({ ...settings, pool, http2: false, steps: { cleanUp: async () => 0 } });
// This route needs a caller, and has no key layer.
app.put<{ Params: { id: string } }>("/orders/:id", { config: { isBaseline: true } }, async (request) => {
  const { id } = request.params;
  if (!UUID.test(id)) throw new Problem(400, "invalid-id", "The id of an order must be a UUID");
  const order = orderOf(request.body as Json);
  await sleep(settings.workMs + labWorkMs(request.headers));
  return place(request.caller, id, order);
});
// For a bench: the same insert with an id that the server makes, so that each request places another order.
if (settings.lab) {
  app.put("/baseline/client-orders", { config: { isBaseline: true } }, async (request) => {
    const order = orderOf(request.body as Json);
    await sleep(settings.workMs + labWorkMs(request.headers));
    const id = randomUUID();
    const { reference, amount, currency, item } = order;
    await pool.query(INSERT, [request.caller, id, reference, amount, currency, item]);
    return { id, ...order };
  });
}
await app.listen({ port: settings.port, host: "127.0.0.1" });

async function place(caller: string, id: string, order: Order): Promise<object> {
  const { reference, amount, currency, item } = order;
  await pool.query(INSERT, [caller, id, reference, amount, currency, item]);
  const { rows } = await pool.query<Order>(FIND, [caller, id]);
  const [found] = rows;
  const isSame = (["reference", "amount", "currency", "item"] as const).every((name) => found?.[name] === order[name]);
  if (!isSame) throw new Problem(409, "id-taken", "Another order has this id");
  return { id, ...found };
}

for (const signal of ["SIGTERM", "SIGINT"] as const) {
  process.once(signal, () => void app.close().then(() => pool.end()));
}
