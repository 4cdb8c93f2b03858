// What Stripe's events and the customer's return change. The zoo replaces one of the steps below by a wrong one.

export const STEPS = {
  // The return page and the webhook both fulfil an order. Only one of them can change its status.
  async markPaid(db, order, intent) {
    const sql = "update orders set status = 'paid', intent = $2 where id = $1 and status = 'open'";
    return (await db.query(sql, [order, intent])).rowCount === 1;
  },
  // Stripe announces the shop's own refunds too. With Stripe's id as the primary key, both paths write one row.
  idOfOwnRefund: (refund) => refund.id,
  // It was made in Stripe's Dashboard, or its request has not committed yet.
  async addUnknownRefund(db, { id, amount, metadata }) {
    await db.query(
      "insert into refunds values ($1, $1, $2, $3, true) on conflict (id) do update set is_confirmed = true",
      [id, metadata.order, amount],
    );
  },
  // Events come in any order, so an older one must not replace a newer one.
  async saveMembership(db, { created, data: { object } }) {
    await db.query(
      `insert into memberships values ($1, $2, $3) on conflict (order_id)
       do update set status = $2, event_at = $3 where memberships.event_at <= $3`,
      [object.metadata.order, object.status, created],
    );
  },
  // Two events announce one paid invoice, so the invoice identifies the credit.
  idOfCredit: (event) => event.data.object.id,
};

export async function onEvent(db, steps, event) {
  const { id, type, data } = event;
  const first = await db.query("insert into stripe_events values ($1, $2) on conflict do nothing", [id, type]);
  if (first.rowCount === 0) return;
  switch (type) {
    case "checkout.session.completed":
      return fulfil(db, steps, data.object);
    case "refund.created":
      return confirmRefund(db, steps, data.object);
    case "customer.subscription.created":
    case "customer.subscription.updated":
    case "customer.subscription.deleted":
      return steps.saveMembership(db, event);
    case "invoice.paid":
    case "invoice.payment_succeeded":
      return grantCredit(db, steps.idOfCredit(event), data.object);
  }
}

export async function fulfil(db, steps, { payment_status, client_reference_id: order, payment_intent }) {
  if (payment_status === "paid" && (await steps.markPaid(db, order, payment_intent)))
    await db.query("insert into shipments (order_id) values ($1)", [order]);
}

export async function recordRefund(db, steps, refund) {
  const values = [steps.idOfOwnRefund(refund), refund.id, refund.metadata.order, refund.amount];
  await db.query("insert into refunds values ($1, $2, $3, $4, false) on conflict do nothing", values);
}

async function confirmRefund(db, steps, refund) {
  const known = await db.query("update refunds set is_confirmed = true where stripe_id = $1", [refund.id]);
  if (known.rowCount === 0) await steps.addUnknownRefund(db, refund);
}

async function grantCredit(db, id, { parent, amount_paid }) {
  const { order } = parent.subscription_details.metadata;
  await db.query("insert into credits values ($1, $2, $3) on conflict do nothing", [id, order, amount_paid]);
}
