/**
 * The invoice for a period of a subscription. It has the fields of the API versions before and after 2025-03-31, such as
 * `subscription` beside `parent`.
 */
import { newId } from "../preset.ts";
import { StripeError } from "./errors.ts";
import { confirmIntent, createIntent } from "./intents.ts";
import { type Fields, nowSeconds, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { type Item, inlineList, totalOf } from "./prices.ts";

/**
 * Creates an open invoice, with a payment intent unless it is free. `later` has the fields that differ from a first
 * invoice.
 */
export function openInvoice(
  objects: StripeObjects,
  subscription: StripeObject,
  items: readonly Item[],
  later?: Fields,
): StripeObject {
  const { customer, metadata, currency, latest_invoice } = subscription;
  const id = String(latest_invoice);
  const period = { start: subscription["current_period_start"], end: subscription["current_period_end"] };
  const amountOf = (some: readonly Item[]): number =>
    subscription["status"] === "trialing" ? 0 : totalOf(some).amount;
  const amount = amountOf(items);
  const lines = items.map((item) => ({
    id: newId("il"),
    object: "line_item",
    invoice: id,
    subscription: subscription.id,
    price: item.price,
    quantity: item.quantity,
    amount: amountOf([item]),
    currency,
    metadata,
    period,
    description: null,
    livemode: false,
    parent: { type: "subscription_item_details", subscription_item_details: { subscription: subscription.id } },
    pricing: { type: "price_details", price_details: { price: item.price.id, product: item.price["product"] } },
  }));
  const details = { subscription: subscription.id, metadata };
  const fields = {
    customer,
    currency,
    customer_email: objects.get("customer", String(customer))["email"],
    amount_due: amount,
    amount_remaining: amount,
    subtotal: amount,
    total: amount,
    period_start: period.start,
    period_end: period.start,
    lines: inlineList(lines, `/v1/invoices/${id}/lines`),
    subscription: subscription.id,
    subscription_details: { metadata },
    ...later,
    parent: { type: "subscription_details", quote_details: null, subscription_details: details },
  };
  const invoice = objects.announce("invoice.created", objects.create("invoice", fields, id));
  if (amount > 0) {
    const description = `Subscription ${later === undefined ? "creation" : "update"}`;
    const params = { amount, currency, customer, invoice: id, description };
    const { id: payment_intent, client_secret } = createIntent(objects, params, "").object;
    const payment = { id: newId("inpay"), object: "invoice_payment", invoice: id, is_default: true };
    const payments = inlineList([{ ...payment, payment: { type: "payment_intent", payment_intent } }], "");
    const confirmation_secret = { type: "payment_intent", client_secret };
    objects.change(invoice, { payment_intent, payments, confirmation_secret });
  }
  return objects.announce("invoice.finalized", objects.change(invoice, { status: "open", number: id.slice(-8) }));
}

/**
 * Tries to pay an invoice. Returns the card error, or null. If the card needs authentication, the result is null but
 * the invoice stays open.
 */
export function payInvoice(objects: StripeObjects, invoice: StripeObject, card: unknown): StripeError | null {
  const intent = invoice["payment_intent"];
  objects.change(invoice, { attempted: true, attempt_count: Number(invoice["attempt_count"]) + Number(!!intent) });
  try {
    const made = intent ? confirmIntent(objects, { payment_method: card }, String(intent)) : null;
    if (made?.isUnpaid) {
      objects.announce("invoice.payment_action_required", invoice);
      return null;
    }
    const money = { amount_paid: invoice["amount_due"], amount_remaining: 0, charge: made?.object["latest_charge"] };
    const status_transitions = { ...Object(invoice["status_transitions"]), paid_at: nowSeconds() };
    objects.change(invoice, { ...money, status: "paid", paid: true, status_transitions });
    objects.announce("invoice.paid", invoice);
    objects.announce("invoice.payment_succeeded", invoice);
    return null;
  } catch (error) {
    if (!(error instanceof StripeError)) throw error;
    objects.announce("invoice.payment_failed", invoice);
    return error;
  }
}
