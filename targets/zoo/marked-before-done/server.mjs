// The id of the message is stored before the work. When the work fails, the next delivery is treated as a duplicate.
import { serve } from "../../stores/inbox-webhook/receiver.mjs";

await serve(async (pool, { id, reference, amount }) => {
  const { rowCount } = await pool.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
  if (rowCount === 0) return;
  await pool.query("insert into payments (reference, amount) values ($1, $2)", [reference, amount]);
});
