// Two clicks both read the status of the invoice before either has changed it.
import { serve } from "../../examples/box-office/service.mjs";
import { inTransaction } from "../../examples/box-office/steps.mjs";

await serve({
  payInvoice: (pool, id) =>
    inTransaction(pool, async (db) => {
      const [invoice] = (await db.query("select amount from invoices where id = $1 and status = 'open'", [id])).rows;
      if (invoice === undefined) return false;
      await db.query("update invoices set status = 'paid' where id = $1", [id]);
      await db.query("insert into payments (invoice_id, amount) values ($1, $2)", [id, invoice.amount]);
      return true;
    }),
});
