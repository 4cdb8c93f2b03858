/** Checkout Sessions: created, and then paid by the customer or expired (https://docs.stripe.com/api/checkout/sessions). */
import { newId } from "../preset.ts";
import { invalid, missing, refused } from "./errors.ts";
import { createIntent } from "./intents.ts";
import { type Fields, fieldsFrom, type Made, nowSeconds, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { type Params, typed } from "./params.ts";
import { DAY_SECONDS, type Item, inlineList, itemsIn, totalOf } from "./prices.ts";
import { activate, subscribe } from "./subscriptions.ts";

/** The data that a session needs for its payment but does not return. */
interface Order {
  readonly items: readonly Item[];
  readonly params: Params;
  readonly lines: Fields;
}

const orders = new WeakMap<StripeObject, Order>();

export function createSession(objects: StripeObjects, params: Params): Made {
  const { mode, ui_mode: ui } = params;
  if (mode === undefined) throw missing("mode");
  const isHosted = ui === undefined || String(ui).startsWith("hosted");
  const items = itemsIn(objects, params, "line_items", mode === "subscription");
  if (items.some(({ price }) => price["type"] === "recurring") !== (mode === "subscription"))
    throw invalid("mode", "Use the mode `subscription` if, and only if, a line item has a recurring price.");
  const id = newId("cs_test");
  const { amount, currency } = totalOf(items);
  const fields = {
    ...{ ...fieldsFrom("checkout.session", params), currency, amount_subtotal: amount, amount_total: amount },
    expires_at: Number(params["expires_at"] ?? nowSeconds() + DAY_SECONDS),
    ...(isHosted ? { url: `https://checkout.stripe.invalid/c/pay/${id}` } : { client_secret: `${id}_secret_test` }),
  };
  const session = objects.create("checkout.session", fields, id);
  const lines = items.map((item) => lineOf(objects, item));
  orders.set(session, { items, params, lines: inlineList(lines, `/v1/checkout/sessions/${id}/line_items`) });
  return { object: session };
}

export function lineItemsOf(session: StripeObject): Fields {
  return orders.get(session)?.lines ?? inlineList([], `/v1/checkout/sessions/${session.id}/line_items`);
}

export function orderedItems(session: StripeObject): readonly Item[] {
  return orders.get(session)?.items ?? [];
}

export function expireSession(objects: StripeObjects, _: Params, id: string): Made {
  const session = objects.expect("checkout.session", id, { status: "open", payment_status: "unpaid" });
  if (session["status"] !== "open") throw refused('Only Checkout Sessions with a status of "open" can be expired.');
  objects.change(session, { status: "expired", url: null });
  return { object: objects.announce("checkout.session.expired", session), undoes: id };
}

/** Simulates the customer completing the Checkout Session with this card. */
export function completeSession(objects: StripeObjects, session: StripeObject, card: string): void {
  const { items = [], params = {} } = orders.get(session) ?? {};
  const { mode, amount_total: amount, currency } = session;
  const known = session["customer"] === null ? null : objects.get("customer", String(session["customer"]));
  const email = known?.["email"] ?? session["customer_email"] ?? `${session.id}@example.com`;
  const needsCustomer = mode === "subscription" || params["customer_creation"] === "always";
  const made = known ?? (needsCustomer && objects.announce("customer.created", objects.create("customer", { email })));
  const customer = made ? made.id : null;
  if (mode === "subscription") {
    const subscription = subscribe(
      objects,
      { ...typed(Object(params["subscription_data"])), customer },
      items,
      "later",
    );
    activate(objects, subscription, card);
    objects.change(session, { subscription: subscription.id, invoice: subscription["latest_invoice"] });
  } else if (amount !== 0) {
    const terms = { amount, currency, customer, payment_method: card, confirm: true };
    const { object } = createIntent(objects, { ...typed(Object(params["payment_intent_data"])), ...terms }, "");
    objects.change(session, { payment_intent: object["id"] });
  }
  const isHeld = Object(params["payment_intent_data"]).capture_method === "manual";
  const payment_status = amount === 0 ? "no_payment_required" : isHeld ? "unpaid" : "paid";
  const customer_details = { email, name: "Jenny Rosen", address: null, phone: null, tax_exempt: "none", tax_ids: [] };
  objects.change(session, { status: "complete", payment_status, customer, customer_details, url: null });
  objects.announce("checkout.session.completed", session);
}

function lineOf(objects: StripeObjects, item: Item): Fields {
  const { amount, currency } = totalOf([item]);
  const description = objects.get("product", String(item.price["product"]))["name"];
  const money = { amount_subtotal: amount, amount_total: amount, amount_discount: 0, amount_tax: 0, currency };
  return { id: newId("li"), object: "item", ...item, ...money, description, metadata: {} };
}
