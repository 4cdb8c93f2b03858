/** `expand` replaces an id in a response by its object (https://docs.stripe.com/expand). */
import { CARD, paymentMethodOf } from "./cards.ts";
import { lineItemsOf } from "./checkout.ts";
import { type Fields, LINKS, type StripeObject } from "./kinds.ts";
import { listOfKind } from "./lists.ts";
import type { StripeObjects } from "./objects.ts";

/** Minimal versions of objects that the preset does not store. */
const OUTLINES: Readonly<Record<string, (id: string) => Fields>> = {
  payment_method: paymentMethodOf,
  default_payment_method: paymentMethodOf,
  default_source: (id) => ({ id, object: "card", ...CARD }),
  destination: (id) => ({ id, object: "account" }),
  on_behalf_of: (id) => ({ id, object: "account" }),
};
/** Fields that already contain their objects. */
const INLINE = [
  ...["data", "invoice_settings", "last_payment_error", "payment_method_details"],
  ...["reversals", "transfer_data", "outcome", "billing_details"],
  ...["items", "lines", "line_items", "plan", "parent", "subscription_details", "payments", "payment"],
  ...["confirmation_secret", "customer_details", "total_details"],
];
/** Fields whose objects the preset never creates, so there is nothing to expand. */
const ABSENT = [
  ...["application", "discount", "dispute", "failure_balance_transaction", "review", "discounts"],
  ...["source_transfer", "source_transfer_reversal", "test_clock", "setup_intent", "pending_setup_intent", "schedule"],
];

export function canExpand(path: string): boolean {
  const [name = "", ...rest] = path.split(".");
  if (ABSENT.includes(name)) return true;
  const isKnown = Object.hasOwn(LINKS, name) || Object.hasOwn(OUTLINES, name) || [...INLINE, "refunds"].includes(name);
  return isKnown && (rest.length === 0 || canExpand(rest.join(".")));
}

export function expanded(objects: StripeObjects, object: Fields, paths: readonly string[]): Fields {
  const along = (value: unknown, [name, ...rest]: readonly string[]): unknown => {
    if (name === undefined || typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((one) => along(one, [name, ...rest]));
    return { ...value, [name]: along(innerOf(objects, value as Fields, name), rest) };
  };
  return paths.filter(canExpand).reduce((whole, path) => along(whole, path.split(".")) as Fields, object);
}

function innerOf(objects: StripeObjects, object: Fields, name: string): unknown {
  const value = object[name];
  if (name === "refunds" && object["object"] === "charge")
    return value ?? listOfKind(objects, "refund", { charge: object["id"] });
  if (name === "line_items" && object["object"] === "checkout.session")
    return value ?? lineItemsOf(objects.get("checkout.session", (object as StripeObject).id));
  if (typeof value !== "string") return value;
  const kind = LINKS[name];
  return kind === undefined ? (OUTLINES[name]?.(value) ?? value) : objects.get(kind, value);
}
