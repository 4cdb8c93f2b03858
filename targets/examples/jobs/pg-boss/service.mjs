// A pg-boss job charges each order at Stripe. The zoo replaces the step below by a wrong one.
import PgBoss from "pg-boss";
import { pool, SCHEMA, serveOrders } from "../orders.mjs";

const STEPS = {
  // `db` puts the job into the transaction of its order, so both exist or neither does.
  enqueue: (boss, job, db) => boss.send("charge", job, { db }),
};

export async function start(role, changes = {}) {
  const steps = { ...STEPS, ...changes };
  const boss = new PgBoss({
    connectionString: process.env.DATABASE_URL,
    schedule: false,
    supervise: role === "worker",
    maintenanceIntervalSeconds: 1, // how often pg-boss looks for expired jobs
  });
  boss.on("error", (error) => console.error(error.message));
  await boss.start();
  if (role === "migrate") {
    await pool.query(`${SCHEMA} create table payments (order_id uuid primary key, intent text, amount int)`);
    await boss.createQueue("charge", { expireInSeconds: 2, retryLimit: 100 });
    await Promise.all([boss.stop({ graceful: false }), pool.end()]);
  } else if (role === "worker") {
    await boss.work("charge", { pollingIntervalSeconds: 0.5, batchSize: 100 }, async (jobs) => {
      await Promise.all(jobs.map(charge));
    });
  } else {
    serveOrders({
      inTransaction: (client, { id }) =>
        steps.enqueue(boss, { id }, { executeSql: (sql, values) => client.query(sql, values) }),
    });
  }
}

/** Safe to run again, also at the same time: the provider key and the primary key both come from the order. */
async function charge({ data: { id } }) {
  const unpaid = "select * from orders where id = $1 and not exists (select from payments where order_id = $1)";
  const [order] = (await pool.query(unpaid, [id])).rows;
  if (order === undefined) return;
  const { amount, reference } = order;
  const fields = { amount, currency: "usd", payment_method: "pm_card_visa", confirm: true, description: reference };
  const response = await fetch(`${process.env.STRIPE_API_BASE}/v1/payment_intents`, {
    method: "POST",
    headers: { authorization: "Bearer sk_test_example", "idempotency-key": id },
    body: new URLSearchParams(fields),
    signal: AbortSignal.timeout(1000),
  });
  const intent = await response.json();
  if (response.status === 402) return; // a decline is final
  if (!response.ok) throw new Error(`Stripe responded with ${response.status}`);
  await pool.query("insert into payments values ($1, $2, $3) on conflict do nothing", [id, intent.id, amount]);
}
