// The status commits before the payment. If the payment then fails, "already paid" is untrue.
import { serve } from "../../examples/box-office/service.mjs";

await serve({
  async payInvoice(pool, id) {
    const sql = "update invoices set status = 'paid' where id = $1 and status = 'open' returning amount";
    const [invoice] = (await pool.query(sql, [id])).rows;
    if (invoice === undefined) return false;
    await pool.query("insert into payments (invoice_id, amount) values ($1, $2)", [id, invoice.amount]);
    return true;
  },
});
