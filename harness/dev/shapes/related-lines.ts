/**
 * The target file entries for the axis RELATED, which adds webhooks and a return page that report on the same object.
 */

const MARKER = "${operation}";

function event(type: string, status: string, created: number) {
  return { webhook: "POST /related/events", id: "/id", body: { type, created, object: { name: MARKER, status } } };
}

export const RETURN_PAGE = { request: { method: "GET", path: `/related/return/${MARKER}` } };

export const RELATED_LINES = {
  deliveries: {
    "checkout-paid": event("checkout.paid", "paid", 1_700_000_000),
    "invoice-paid": event("invoice.paid", "paid", 1_700_000_000),
    "plan-created": event("plan.created", "active", 1_700_000_000),
    "plan-cancelled": event("plan.cancelled", "cancelled", 1_700_000_060),
  },
  related: {
    purchase: {
      setup: { purchase: { request: { path: `/related/purchases/${MARKER}` } } },
      same: ["return-page", "checkout-paid", "invoice-paid"],
    },
    plan: { inOrder: ["plan-created", "plan-cancelled"] },
  },
};
