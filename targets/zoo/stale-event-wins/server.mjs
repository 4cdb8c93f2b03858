// The event that arrives last sets the status of a membership, even if it is the oldest.
import { serve } from "../../examples/checkout/service.mjs";

await serve({
  async saveMembership(db, { created, data: { object } }) {
    await db.query(
      "insert into memberships values ($1, $2, $3) on conflict (order_id) do update set status = $2, event_at = $3",
      [object.metadata.order, object.status, created],
    );
  },
});
