// Each invoice is paid exactly once, and always with too little. No comparison of trials shows that.
import { serve } from "../../examples/box-office/service.mjs";
import { inTransaction } from "../../examples/box-office/steps.mjs";

await serve({
  payInvoice: (pool, id) =>
    inTransaction(pool, async (db) => {
      const sql = "update invoices set status = 'paid' where id = $1 and status = 'open' returning amount";
      const [invoice] = (await db.query(sql, [id])).rows;
      if (invoice === undefined) return false;
      const amount = Math.floor(invoice.amount / 100) * 100;
      await db.query("insert into payments (invoice_id, amount) values ($1, $2)", [id, amount]);
      return true;
    }),
});
