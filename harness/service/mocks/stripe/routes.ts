/**
 * The routes of the preset, each with the parameters that it accepts. A parameter is listed only if the preset models it,
 * or if it changes neither the money nor the state of an object, as `return_url` or `radar_options`.
 */
import { NEW_TERMS } from "../../../model/run/outbound.ts";
import type { Handler } from "../preset.ts";
import type { Decline } from "./cards.ts";
import { captureCharge, createCharge, createRefund } from "./charges.ts";
import { createSession, expireSession, lineItemsOf } from "./checkout.ts";
import { cancelIntent, captureIntent, confirmIntent, createIntent, updateIntent } from "./intents.ts";
import { type Fields, fieldsFrom, type Kind, type Made, pathOf } from "./kinds.ts";
import { listOfKind } from "./lists.ts";
import type { StripeObjects } from "./objects.ts";
import { booleanOf, type Params } from "./params.ts";
import { createPortalSession } from "./portal.ts";
import { searchOfKind } from "./search.ts";
import {
  addedItems,
  cancelSubscription,
  chargesAtOnce,
  createSubscription,
  isNote,
  updateSubscription,
} from "./subscriptions.ts";
import { createTransfer, reverseTransfer } from "./transfers.ts";

interface RouteEffect extends Pick<Handler, "noun" | "isGuarded"> {
  /** A suffix for the route's name, so that calls that do different things are counted separately. */
  readonly variant?: string;
  /** The call pays an invoice with a card, so it can be declined. */
  readonly isChargedNow?: boolean;
}

export interface StripeRoute {
  readonly kind: Kind;
  /** The accepted parameters, in addition to `expand`. */
  readonly accepted: ReadonlySet<string>;
  readonly effectOf: (params: Params) => RouteEffect;
  readonly run: (objects: StripeObjects, params: Params, id: string, injected?: Decline) => Made;
}

const NOTES = "description metadata";
const RECEIPT = "receipt_email statement_descriptor statement_descriptor_suffix";
const CONNECT = "application_fee_amount transfer_data transfer_group";
const METHOD = `payment_method payment_method_data payment_method_options payment_method_types source capture_method
  allowed_payment_method_types excluded_payment_method_types setup_future_usage shipping amount_details payment_details hooks`;
const CONFIRM = `${METHOD} receipt_email confirmation_token error_on_requires_action mandate mandate_data off_session
  radar_options return_url use_stripe_sdk client_secret`;
const INTENT = `${NOTES} ${RECEIPT} ${CONNECT} ${METHOD} amount currency customer customer_account
  payment_method_configuration`;
const NEW_INTENT = `${INTENT} ${CONFIRM} confirm automatic_payment_methods confirmation_method on_behalf_of`;
const CAPTURE = `${RECEIPT} ${CONNECT} amount_to_capture final_capture metadata amount_details payment_details hooks`;
const CHARGE = `${NOTES} ${RECEIPT} ${CONNECT} amount currency capture customer source payment_method on_behalf_of
  radar_options shipping`;
const REFUND = `amount charge payment_intent currency customer metadata reason instructions_email refund_application_fee
  reverse_transfer`;
const CUSTOMER = `${NOTES} address balance business_name cash_balance default_source email individual_name invoice_prefix
  invoice_settings name next_invoice_sequence payment_method phone preferred_locales shipping source tax tax_exempt
  tax_id_data validate`;
const TRANSFER = `${NOTES} amount currency destination source_transaction source_type transfer_group`;
const SESSION = `mode line_items success_url cancel_url return_url ui_mode redirect_on_completion client_reference_id metadata
  customer customer_email customer_creation customer_update payment_intent_data subscription_data invoice_creation
  expires_at after_expiration locale submit_type payment_method_types allowed_payment_method_types
  excluded_payment_method_types payment_method_options payment_method_collection payment_method_configuration
  saved_payment_method_options allow_promotion_codes automatic_tax billing_address_collection consent_collection
  name_collection phone_number_collection shipping_address_collection tax_id_collection custom_text branding_settings`;
const PORTAL = "customer customer_account configuration flow_data locale on_behalf_of return_url after_expiration";
const SUBSCRIPTION = `${NOTES} items default_payment_method default_source cancel_at_period_end collection_method
  payment_behavior payment_settings proration_behavior off_session automatic_tax trial_settings`;

const SAFE = () => ({ noun: null });
const makes = (noun: string) => () => ({ noun });
const once = (noun: string) => () => ({ noun, isGuarded: true });
/** A refund or reversal without an amount takes all that is left, so it can take effect only once. */
const takesBack = (noun: string) => (params: Params) => ({ noun, isGuarded: params["amount"] === undefined });
const intentOrCharge = ({ confirm }: Params) => ({ noun: booleanOf(confirm) ? "charge" : "payment intent" });
const capture = (params: Params) => ({ noun: "capture", isGuarded: booleanOf(params["final_capture"]) !== false });
const newSubscription = (params: Params) => ({ noun: "subscription", isChargedNow: chargesAtOnce(params) });

/**
 * Classifies the effect of a subscription update. An item with `price` can be added only once, because Stripe rejects a
 * duplicate. An item with `price_data` creates a new price each time.
 */
function subscriptionUpdate(params: Params): RouteEffect {
  const added = addedItems(params);
  if (added.length > 0)
    return { noun: "subscription item", variant: "#new-item", isGuarded: added.some((item) => "price" in item) };
  const isOnlyNotes = Object.keys(params).every((name) => isNote(name) || ["description", "expand"].includes(name));
  return isOnlyNotes ? SAFE() : { noun: NEW_TERMS, isGuarded: true };
}

type Row = readonly [route: string, names: string, effectOf: StripeRoute["effectOf"], run: StripeRoute["run"]];

/** The routes for each kind of object. `*` stands for the kind's base path, such as `/v1/charges`. */
const ROWS: Partial<Record<Kind, readonly Row[]>> = {
  payment_intent: [
    ["POST *", NEW_INTENT, intentOrCharge, createIntent],
    ["POST */{id}", INTENT, SAFE, updateIntent],
    ["POST */{id}/confirm", CONFIRM, once("charge"), confirmIntent],
    ["POST */{id}/capture", CAPTURE, capture, captureIntent],
    ["POST */{id}/cancel", "cancellation_reason", once("cancellation"), cancelIntent],
    ...reads("payment_intent", "customer"),
    search("payment_intent"),
  ],
  charge: [
    ["POST *", CHARGE, makes("charge"), createCharge],
    ["POST */{id}/capture", `${RECEIPT} ${CONNECT} amount`, once("capture"), captureCharge],
    update("charge", `${NOTES} customer fraud_details receipt_email shipping transfer_group`),
    ...reads("charge", "customer payment_intent transfer_group"),
    search("charge"),
  ],
  refund: [
    ["POST *", REFUND, takesBack("refund"), createRefund],
    update("refund", "metadata"),
    ...reads("refund", "charge payment_intent"),
  ],
  customer: [
    ["POST *", CUSTOMER, makes("customer"), createCustomer],
    ["POST */{id}", CUSTOMER, SAFE, updateCustomer],
    ...reads("customer", "email"),
    search("customer"),
  ],
  transfer: [
    ["POST *", TRANSFER, makes("transfer"), createTransfer],
    ["POST */{id}/reversals", `${NOTES} amount refund_application_fee`, takesBack("reversal"), reverseTransfer],
    update("transfer", NOTES),
    ...reads("transfer", "destination transfer_group"),
  ],
  balance_transaction: reads("balance_transaction", ""),
  "checkout.session": [
    ["POST *", SESSION, makes("Checkout Session"), createSession],
    ["POST */{id}/expire", "", once("cancellation"), expireSession],
    ["GET */{id}/line_items", "limit", SAFE, listLineItems],
    update("checkout.session", "metadata"),
    ...reads("checkout.session", "customer payment_intent subscription status"),
  ],
  "billing_portal.session": [["POST *", PORTAL, SAFE, createPortalSession]],
  subscription: [
    ["POST *", `${SUBSCRIPTION} customer trial_end trial_period_days`, newSubscription, createSubscription],
    ["POST */{id}", `${SUBSCRIPTION} cancellation_details`, subscriptionUpdate, updateSubscription],
    ["DELETE */{id}", "cancellation_details", once("cancellation"), cancelSubscription],
    ...reads("subscription", "customer status"),
  ],
  invoice: reads("invoice", "customer subscription status"),
  // Prices and products cannot be listed, because the mock does not know the catalogue in the seed data.
  price: [retrieve("price")],
  product: [retrieve("product")],
  event: reads("event", "type"),
};

/** All routes, keyed by method and path, such as `POST /v1/charges/{id}/capture`. */
export const ROUTES: ReadonlyMap<string, StripeRoute> = new Map(
  Object.entries(ROWS).flatMap(([kind, rows]) =>
    rows.map(([route, names, effectOf, run]): [string, StripeRoute] => [
      route.replace("*", pathOf(kind as Kind)),
      { kind: kind as Kind, accepted: new Set(names.split(/\s+/)), effectOf, run },
    ]),
  ),
);

function reads(kind: Kind, filters: string): readonly Row[] {
  const names = `${filters} created limit starting_after ending_before`;
  return [retrieve(kind), ["GET *", names, SAFE, (objects, params) => ({ object: listOfKind(objects, kind, params) })]];
}

function retrieve(kind: Kind): Row {
  return ["GET */{id}", "client_secret", SAFE, (objects, _, id) => ({ object: objects.get(kind, id) })];
}

function listLineItems(objects: StripeObjects, _: Params, id: string): Made {
  return { object: lineItemsOf(objects.get("checkout.session", id)) };
}

function search(kind: Kind): Row {
  return [
    "GET */search",
    "query limit page",
    SAFE,
    (objects, params) => ({ object: searchOfKind(objects, kind, params) }),
  ];
}

/** An update sets the same values each time, so it is safe to repeat. */
function update(kind: Kind, names: string): Row {
  const run: StripeRoute["run"] = (objects, params, id) => {
    const object = objects.get(kind, id);
    return { object: objects.update(object, fieldsFrom(kind, params, object)) };
  };
  return ["POST */{id}", names, SAFE, run];
}

function createCustomer(objects: StripeObjects, params: Params): Made {
  return { object: objects.announce("customer.created", objects.create("customer", customerFields(params, {}))) };
}

function updateCustomer(objects: StripeObjects, params: Params, id: string): Made {
  const customer = objects.get("customer", id);
  return { object: objects.update(customer, customerFields(params, customer)) };
}

function customerFields(params: Params, before: Fields): Fields {
  return { ...fieldsFrom("customer", params, before), ...("source" in params && { default_source: params["source"] }) };
}
