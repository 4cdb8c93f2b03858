/** The life of a subscription: created with its first invoice, updated, renewed, and cancelled. */
import { newId } from "../preset.ts";
import { cardError, DECLINED_CARD, type Decline, declineOf, GOOD_CARD } from "./cards.ts";
import { invalid, missing, notFound, refused } from "./errors.ts";
import { openInvoice, payInvoice } from "./invoices.ts";
import { type Fields, fieldsFrom, type Made, nowSeconds, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { booleanOf, type Params, typed, valueAt } from "./params.ts";
import { DAY_SECONDS, type Item, inlineList, itemOf, itemsIn, periodSecondsOf, totalOf } from "./prices.ts";

type StoredItem = Item & Fields;

/**
 * Creates a subscription. If the card is declined, as `injected` forces, the call by default succeeds with an
 * `incomplete` subscription.
 */
export function createSubscription(objects: StripeObjects, params: Params, _: string, injected?: Decline): Made {
  if (typeof params["customer"] !== "string") throw missing("customer");
  const card = injected === undefined ? cardOf(objects, params) : DECLINED_CARD;
  const items = itemsIn(objects, params, "items", true);
  const money = totalOf(items);
  const isLater = params["payment_behavior"] === "default_incomplete";
  if (chargesAtOnce(params) && money.amount > 0) refuseIfDeclined(params, card);
  const object = subscribe(objects, params, items, isLater ? "later" : { card });
  return { object, money, isUnpaid: !isLater && object["status"] === "incomplete" };
}

/** Whether the call that creates a subscription also pays its first invoice. */
export function chargesAtOnce(params: Params): boolean {
  return params["payment_behavior"] !== "default_incomplete" && trialEndIn(params, nowSeconds()) === null;
}

/**
 * The card that pays for a subscription. `fields` are the subscription's, or the parameters of the call that creates
 * it.
 */
function cardOf(objects: StripeObjects, fields: Fields): unknown {
  const customer = objects.get("customer", String(fields["customer"]));
  return (
    fields["default_payment_method"] ??
    fields["default_source"] ??
    valueAt(customer, "invoice_settings.default_payment_method") ??
    customer["default_source"] ??
    GOOD_CARD
  );
}

function refuseIfDeclined(params: Params, card: unknown): void {
  const decline = declineOf(card);
  if (decline !== undefined && params["payment_behavior"] === "error_if_incomplete") throw cardError(decline);
}

/** Creates a subscription. With the payment `later`, it stays incomplete until the customer pays its invoice. */
export function subscribe(
  objects: StripeObjects,
  params: Params,
  items: readonly Item[],
  payment: "later" | { readonly card: unknown },
): StripeObject {
  const [id, start] = [newId("sub"), nowSeconds()];
  const recurring = items.filter(({ price }) => price["type"] === "recurring");
  if (recurring[0] === undefined) throw invalid("items", "A subscription needs at least one recurring price.");
  refuseRepeatedPrice(items);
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
  const invoice = openInvoice(objects, subscription, items);
  if (isLater) return subscription;
  payInvoice(objects, invoice, payment === "later" ? null : payment.card);
  if (invoice["paid"] && !trial_end) objects.change(subscription, { status: "active" });
  return objects.announce("customer.subscription.created", subscription);
}

/** Simulates the customer paying the first invoice. Does nothing unless the subscription is `incomplete`. */
export function activate(objects: StripeObjects, subscription: StripeObject, card: string): void {
  if (subscription["status"] !== "incomplete") return;
  payInvoice(objects, objects.get("invoice", String(subscription["latest_invoice"])), card);
  objects.update(subscription, { status: "active", default_payment_method: card });
}

export function isRunning({ status }: StripeObject): boolean {
  return status === "active" || status === "trialing";
}

export function isRenewing(subscription: StripeObject): boolean {
  return isRunning(subscription) && !subscription["cancel_at_period_end"];
}

/**
 * Starts the next billing period, which also ends a free trial. The update event comes first, because Stripe charges
 * the card an hour later (https://docs.stripe.com/billing/subscriptions/webhooks).
 */
export function renew(objects: StripeObjects, subscription: StripeObject): void {
  if (!isRenewing(subscription)) return;
  const items = itemsOf(subscription);
  const { current_period_start: period_start, current_period_end: period_end } = subscription;
  objects.update(subscription, { ...newPeriod(subscription.id, items, Number(period_end)), status: "active" });
  const invoice = openInvoice(objects, subscription, items, {
    billing_reason: "subscription_cycle",
    period_start,
    period_end,
  });
  payInvoice(objects, invoice, cardOf(objects, subscription));
  if (!invoice["paid"]) objects.update(subscription, { status: "past_due" });
}

/** The fields of a subscription whose period begins at `start`. */
function newPeriod(id: string, items: readonly StoredItem[], start: number): Fields {
  const period = { current_period_start: start, current_period_end: start + periodSecondsOf(Object(items[0]?.price)) };
  const data = items.map((item) => ({ ...item, ...period }));
  return { ...period, ...withItems(id, data), latest_invoice: newId("in") };
}

export function updateSubscription(objects: StripeObjects, params: Params, id: string): Made {
  const subscription = objects.get("subscription", id);
  if (subscription["status"] === "canceled" && !Object.keys(params).every(isNote))
    throw refused("A canceled subscription can only update its cancellation_details and metadata.");
  const ends = params["cancel_at_period_end"];
  const items = "items" in params ? changedItems(objects, subscription, changesIn(params)) : undefined;
  const fields = {
    ...fieldsFrom("subscription", params, subscription),
    ...(items !== undefined && withItems(id, items)),
    ...(ends !== undefined && {
      cancel_at: ends ? subscription["current_period_end"] : null,
      canceled_at: ends ? (subscription["canceled_at"] ?? nowSeconds()) : null,
    }),
  };
  if (items === undefined || !isBilledAnew(subscription, items))
    return { object: objects.update(subscription, fields) };
  const card = cardOf(objects, { ...subscription, ...fields });
  refuseIfDeclined(params, card);
  const start = nowSeconds();
  const cycle = { ...newPeriod(id, items, start), billing_cycle_anchor: start };
  const changed = { ...subscription, ...fields, ...cycle };
  const invoice = openInvoice(objects, changed, items, { billing_reason: "subscription_update" });
  payInvoice(objects, invoice, card);
  const status = invoice["paid"] ? "active" : "past_due";
  return { object: objects.update(subscription, { ...fields, ...cycle, status }), isUnpaid: !invoice["paid"] };
}

/** Whether this parameter can still change after a cancellation. */
export function isNote(name: string): boolean {
  return name === "metadata" || name === "cancellation_details";
}

/** The items that a subscription update adds. They have no `id`. */
export function addedItems(params: Params): readonly Params[] {
  return changesIn(params).filter((change) => !change["id"] && !booleanOf(change["deleted"]));
}

function changesIn({ items }: Params): readonly Params[] {
  return Object.values(Object(items)).map(Object);
}

/**
 * Whether an update is billed immediately. Stripe does so if the interval changes or a free subscription becomes paid.
 */
function isBilledAnew(subscription: StripeObject, items: readonly Item[]): boolean {
  const before = itemsOf(subscription);
  // Do not bill a subscription from seed data, because its customer and prices are unknown.
  if (subscription["status"] !== "active" || subscription["customer"] === null) return false;
  if (before[0] === undefined || items[0] === undefined) return false;
  const isNowPaid = totalOf(before).amount === 0 && totalOf(items).amount > 0;
  return isNowPaid || periodSecondsOf(before[0].price) !== periodSecondsOf(items[0].price);
}

function refuseRepeatedPrice(items: readonly Item[]): void {
  const repeated = items.find(({ price }, index) => items.findIndex((one) => one.price.id === price.id) < index);
  if (repeated !== undefined)
    throw refused(`Cannot add multiple subscription items with the same plan: ${repeated.price.id}`);
}

function itemsOf(subscription: StripeObject): readonly StoredItem[] {
  return Object(subscription["items"]).data;
}

export function cancelSubscription(objects: StripeObjects, params: Params, id: string): Made {
  const subscription = objects.get("subscription", id);
  if (subscription["status"] === "canceled") throw notFound("subscription", id);
  const state = { status: "canceled", canceled_at: nowSeconds(), ended_at: nowSeconds() };
  const cancellation_details = {
    ...Object(subscription["cancellation_details"]),
    ...Object(params["cancellation_details"]),
    reason: "cancellation_requested",
  };
  objects.change(subscription, { ...state, cancellation_details });
  return { object: objects.announce("customer.subscription.deleted", subscription) };
}

function trialEndIn({ trial_end: end, trial_period_days: days }: Params, start: number): number | null {
  return Number(end) || (Number(days) > 0 ? start + Number(days) * DAY_SECONDS : null);
}

function subscriptionItem(subscription: string, item: Item, period: Fields): Fields {
  const names = { id: newId("si"), object: "subscription_item", subscription, created: nowSeconds() };
  return { ...names, ...period, ...priced(item), metadata: {}, discounts: [] };
}

function priced({ price, quantity }: Item): StoredItem {
  const { id, currency, product, unit_amount: amount, recurring } = price;
  return { price, quantity, plan: { id, object: "plan", currency, product, amount, ...Object(recurring) } };
}

function withItems(id: string, data: readonly Fields[]): Fields {
  const only = data.length === 1 ? data[0] : undefined;
  const items = inlineList(data, `/v1/subscription_items?subscription=${id}`);
  return { items, plan: only?.["plan"] ?? null, quantity: only?.["quantity"] ?? null };
}

/**
 * Applies changes to a subscription's items. A change with an `id` updates or deletes that item, even one from seed
 * data. A change without an `id` adds an item.
 */
function changedItems(objects: StripeObjects, subscription: StripeObject, changes: readonly Params[]): StoredItem[] {
  const { current_period_start, current_period_end } = subscription;
  const items = new Map(itemsOf(subscription).map((item) => [item["id"], item]));
  for (const change of changes.map(typed)) {
    const id = change["id"] ?? newId("si");
    const before = items.get(id);
    if (booleanOf(change["deleted"])) items.delete(id);
    else {
      const keepsPrice = change["id"] && !("price" in change || "price_data" in change);
      const kept = keepsPrice ? { price: before?.price.id ?? `price_of_${id}`, quantity: before?.quantity } : {};
      const item = itemOf(objects, { ...kept, ...change }, true);
      const made = before ?? subscriptionItem(subscription.id, item, { current_period_start, current_period_end });
      items.set(id, { ...made, id, ...priced(item) });
    }
  }
  refuseRepeatedPrice([...items.values()]);
  return [...items.values()];
}
