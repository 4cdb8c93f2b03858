// The invoice is written through the pool, outside the transaction. It stays if the new date is rolled back.
import { serve } from "../../examples/box-office/service.mjs";
import { inTransaction } from "../../examples/box-office/steps.mjs";

await serve({
  billMembership: (pool, { id, name, fee }) =>
    inTransaction(pool, async (db) => {
      const sql = "update memberships set due_on = due_on + 30 where id = $1 and due_on <= current_date";
      if ((await db.query(sql, [id])).rowCount === 0) return;
      await pool.query("insert into invoices (note, amount) values ($1, $2)", [name, fee]);
    }),
});
