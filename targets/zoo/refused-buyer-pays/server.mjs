// The buyer pays before the check for a free seat, and a refusal commits that payment.
import { serve } from "../../examples/box-office/service.mjs";
import { inTransaction } from "../../examples/box-office/steps.mjs";

await serve({
  bookSeat: (pool, id, buyer) =>
    inTransaction(pool, async (db) => {
      await db.query("insert into payments (show_id, amount) select id, price from shows where id = $1", [id]);
      const seat = await db.query("update shows set sold = sold + 1 where id = $1 and sold < seats", [id]);
      if (seat.rowCount === 0) return false;
      await db.query("insert into tickets (show_id, buyer) values ($1, $2)", [id, buyer]);
      return true;
    }),
});
