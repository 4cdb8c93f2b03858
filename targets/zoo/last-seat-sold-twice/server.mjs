// Two buyers both read the number of free seats before either has changed it.
import { serve } from "../../examples/box-office/service.mjs";
import { inTransaction } from "../../examples/box-office/steps.mjs";

await serve({
  bookSeat: (pool, id, buyer) =>
    inTransaction(pool, async (db) => {
      const [show] = (await db.query("select price from shows where id = $1 and sold < seats", [id])).rows;
      if (show === undefined) return false;
      await db.query("update shows set sold = sold + 1 where id = $1", [id]);
      await db.query("insert into tickets (show_id, buyer) values ($1, $2)", [id, buyer]);
      await db.query("insert into payments (show_id, amount) values ($1, $2)", [id, show.price]);
      return true;
    }),
});
