// Two endpoints get every event and share one inbox. One stores the id of an event that it ignores, so the other skips it.
import { inTransaction, serve } from "../../stores/inbox-webhook/receiver.mjs";

const HANDLED = { "/hooks/payments": "payment.succeeded", "/hooks/invoices": "invoice.paid" };

await serve((pool, { id, type, reference, amount }, path) =>
  inTransaction(pool, async (client) => {
    const { rowCount } = await client.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
    if (rowCount === 0 || type !== HANDLED[path]) return;
    await client.query("insert into payments (reference, amount) values ($1, $2)", [reference, amount]);
  }),
);
