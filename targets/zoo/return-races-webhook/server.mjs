// The return page and the webhook both read the order's status before either has changed it.
import { serve } from "../../examples/checkout/service.mjs";

await serve({
  async markPaid(db, order, intent) {
    const open = await db.query("select from orders where id = $1 and status = 'open'", [order]);
    if (open.rowCount === 0) return false;
    await db.query("update orders set status = 'paid', intent = $2 where id = $1", [order, intent]);
    return true;
  },
});
