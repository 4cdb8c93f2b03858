// A run trusts its list of what is due, although another run may have billed a membership since.
import { serve } from "../../examples/box-office/service.mjs";
import { inTransaction } from "../../examples/box-office/steps.mjs";

await serve({
  billMembership: (pool, { id, name, fee }) =>
    inTransaction(pool, async (db) => {
      await db.query("update memberships set due_on = due_on + 30 where id = $1", [id]);
      await db.query("insert into invoices (note, amount) values ($1, $2)", [name, fee]);
    }),
});
