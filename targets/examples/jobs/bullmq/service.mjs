// A BullMQ job mails each order to three recipients. The zoo replaces the step below by a wrong one.
import { Queue, Worker } from "bullmq";
import { pool, repeat, SCHEMA, serveOrders } from "../orders.mjs";

const RECIPIENTS = ["customer@example.com", "warehouse@example.com", "accounting@example.com"];

const STEPS = {
  // Mail has no idempotency key, so a job that runs again skips the mails that it has recorded.
  isSent: async (id, to) =>
    (await pool.query("select from sent_mails where order_id = $1 and recipient = $2", [id, to])).rowCount > 0,
};

export async function start(role, changes = {}) {
  const steps = { ...STEPS, ...changes };
  if (role === "migrate") {
    await pool.query(
      `${SCHEMA} create table sent_mails (order_id uuid, recipient text, primary key (order_id, recipient))`,
    );
    return pool.end();
  }
  const connection = { url: process.env.REDIS_URL, retryStrategy: () => 200 };
  const logError = (error) => console.error(error.message);
  const queue = new Queue("mail", { connection }).on("error", logError);
  // BullMQ ignores a job whose id it already has.
  const enqueue = ({ id, reference }) =>
    queue.add("order", { id, reference }, { jobId: id, attempts: 100, backoff: 200, removeOnFail: true });
  if (role === "api") return serveOrders({ afterCommit: (order) => enqueue(order).catch(logError) });

  const lease = { lockDuration: 2000, stalledInterval: 500, runRetryDelay: 200 };
  new Worker("mail", ({ data }) => mail(data, steps), { connection, concurrency: 20, ...lease }).on("error", logError);
  // Redis is not part of the order's transaction, and can lose a job. The database knows what is left to do.
  const unfinished = "select * from orders where (select count(*) from sent_mails where order_id = id) < $1";
  await repeat(1000, async () => {
    await Promise.all((await pool.query(unfinished, [RECIPIENTS.length])).rows.map(enqueue));
  });
}

/** A crash between a mail and its record repeats that one mail. Only a provider key could prevent that. */
async function mail({ id, reference }, steps) {
  for (const to of RECIPIENTS) {
    if (await steps.isSent(id, to)) continue;
    const response = await fetch(`${process.env.MAIL_URL}/send`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ to, subject: `Order ${reference}` }),
      signal: AbortSignal.timeout(1000),
    });
    await response.text();
    if (!response.ok) throw new Error(`the mail service responded with ${response.status}`);
    await pool.query("insert into sent_mails values ($1, $2) on conflict do nothing", [id, to]);
  }
}
