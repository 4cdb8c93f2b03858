// The message is acknowledged while its transaction is still open. If the transaction then fails, the message is lost,
// because the sender does not deliver it again.
import { inTransaction, serve } from "../../stores/inbox-webhook/receiver.mjs";

await serve(async (pool, { id, reference, amount }) => {
  const work = inTransaction(pool, async (client) => {
    const { rowCount } = await client.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
    if (rowCount === 0) return;
    await client.query("insert into payments (reference, amount) values ($1, $2)", [reference, amount]);
  });
  work.catch((error) => console.error(error));
});
