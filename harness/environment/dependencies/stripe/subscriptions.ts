/** The life of a subscription: created with its first invoice, updated, and cancelled. It is never renewed. */
import { newId } from "../preset.ts";
import { cardError, declineOf, GOOD_CARD } from "./cards.ts";
import { invalid, missing, notFound, refused } from "./errors.ts";
import { openInvoice, payInvoice } from "./invoices.ts";
import { type Fields, fieldsFrom, type Made, nowSeconds, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { booleanOf, type Params, typed, valueAt } from "./params.ts";
import { DAY_SECONDS, type Item, inlineList, itemOf, itemsIn, periodSecondsOf, totalOf } from "./prices.ts";

export function createSubscription(objects: StripeObjects, params: Params): Made {
  if (typeof params["customer"] !== "string") throw missing("customer");
  const customer = objects.get("customer", params["customer"]);
  const items = itemsIn(objects, params, "items", true);
  if (params["payment_behavior"] === "default_incomplete")
    return { object: subscribe(objects, params, items, "later") };
  const card =
    params["default_payment_method"] ??
    params["default_source"] ??
    valueAt(customer, "invoice_settings.default_payment_method") ??
    customer["default_source"] ??
    GOOD_CARD;
  const decline = declineOf(card);
  if (decline !== undefined && params["payment_behavior"] === "error_if_incomplete") throw cardError(decline);
  return { object: subscribe(objects, params, items, { card }) };
}

/** `later`: it stays incomplete until the customer pays its invoice. */
export function subscribe(
  objects: StripeObjects,
  params: Params,
  items: readonly Item[],
  payment: "later" | { readonly card: unknown },
): StripeObject {
  const [id, start] = [newId("sub"), nowSeconds()];
  const recurring = items.filter(({ price }) => price["type"] === "recurring");
  if (recurring[0] === undefined) throw invalid("items", "A subscription needs at least one recurring price.");
  const trial_end = trialEndIn(params, start);
  const end = trial_end ?? start + periodSecondsOf(recurring[0].price);
  const period = { current_period_start: start, current_period_end: end };
  const data = recurring.map((item) => subscriptionItem(id, item, period));
  const { amount, currency } = totalOf(items);
  const fields = {
    ...{ ...fieldsFrom("subscription", params), ...period, ...withItems(id, data), currency },
    ...{ start_date: start, billing_cycle_anchor: start, trial_end, trial_start: trial_end && start },
    ...{ status: trial_end ? "trialing" : amount === 0 ? "active" : "incomplete", latest_invoice: newId("in") },
  };
  const subscription = objects.create("subscription", fields, id);
  const isLater = payment === "later" && subscription["status"] === "incomplete";
  if (isLater) objects.announce("customer.subscription.created", subscription);
  const invoice = openInvoice(objects, subscription, items, { start, end });
  if (isLater) return subscription;
  payInvoice(objects, invoice, payment === "later" ? null : payment.card);
  if (invoice["paid"] && !trial_end) objects.change(subscription, { status: "active" });
  return objects.announce("customer.subscription.created", subscription);
}

/** The customer pays the first invoice. Nothing happens unless the subscription still waits for that. */
export function activate(objects: StripeObjects, subscription: StripeObject, card: string): void {
  if (subscription["status"] !== "incomplete") return;
  payInvoice(objects, objects.get("invoice", String(subscription["latest_invoice"])), card);
  objects.update(subscription, { status: "active", default_payment_method: card });
}

export function updateSubscription(objects: StripeObjects, params: Params, id: string): Made {
  const subscription = objects.get("subscription", id);
  const isNote = (name: string): boolean => name === "metadata" || name === "cancellation_details";
  if (subscription["status"] === "canceled" && !Object.keys(params).every(isNote))
    throw refused("A canceled subscription can only update its cancellation_details and metadata.");
  const { cancel_at_period_end: ends, items } = params;
  const fields = {
    ...fieldsFrom("subscription", params, subscription),
    ...(items !== undefined && withItems(id, changedItems(objects, subscription, Object.values(Object(items))))),
    ...(ends !== undefined && {
      cancel_at: ends ? subscription["current_period_end"] : null,
      canceled_at: ends ? (subscription["canceled_at"] ?? nowSeconds()) : null,
    }),
  };
  return { object: objects.update(subscription, fields) };
}

export function cancelSubscription(objects: StripeObjects, params: Params, id: string): Made {
  const subscription = objects.get("subscription", id);
  if (subscription["status"] === "canceled") throw notFound("subscription", id);
  const state = { status: "canceled", canceled_at: nowSeconds(), ended_at: nowSeconds() };
  objects.change(subscription, { ...fieldsFrom("subscription", params, subscription), ...state });
  return { object: objects.announce("customer.subscription.deleted", subscription) };
}

function trialEndIn({ trial_end: end, trial_period_days: days }: Params, start: number): number | null {
  return Number(end) || (Number(days) > 0 ? start + Number(days) * DAY_SECONDS : null);
}

function subscriptionItem(subscription: string, item: Item, period: Fields): Fields {
  const names = { id: newId("si"), object: "subscription_item", subscription, created: nowSeconds() };
  return { ...names, ...period, ...priced(item), metadata: {}, discounts: [] };
}

function priced({ price, quantity }: Item): Fields {
  const { id, currency, product, unit_amount: amount, recurring } = price;
  return { price, quantity, plan: { id, object: "plan", currency, product, amount, ...Object(recurring) } };
}

function withItems(id: string, data: readonly Fields[]): Fields {
  const only = data.length === 1 ? data[0] : undefined;
  const items = inlineList(data, `/v1/subscription_items?subscription=${id}`);
  return { items, plan: only?.["plan"] ?? null, quantity: only?.["quantity"] ?? null };
}

/** A change with an `id` alters or deletes that item. Any other adds one. */
function changedItems(objects: StripeObjects, subscription: StripeObject, changes: readonly unknown[]): Fields[] {
  const { current_period_start, current_period_end } = subscription;
  const items = new Map((Object(subscription["items"]).data as Fields[]).map((item) => [item["id"], item]));
  for (const change of changes.map((one) => typed(Object(one)))) {
    const before = items.get(change["id"]);
    if (booleanOf(change["deleted"])) items.delete(change["id"]);
    else {
      const hasPrice = "price" in change || "price_data" in change;
      const kept = hasPrice ? {} : { price: valueAt(before, "price.id"), quantity: before?.["quantity"] };
      const item = itemOf(objects, { ...kept, ...change }, true);
      const made = before ?? subscriptionItem(subscription.id, item, { current_period_start, current_period_end });
      items.set(made["id"], { ...made, ...priced(item) });
    }
  }
  return [...items.values()];
}
