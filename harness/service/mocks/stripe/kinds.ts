/**
 * The kinds of Stripe objects and their default fields. Also the fields assumed for objects that only the service's
 * seed data mentions.
 */
import type { Params } from "./params.ts";

export type Kind = keyof typeof PREFIXES;
export type Fields = Readonly<Record<string, unknown>>;
export type StripeObject = Fields & { readonly id: string; readonly object: Kind };

/** The outcome of a call. */
export interface Made {
  readonly object: Fields;
  /** The id of the effect that the call fully reverses. */
  readonly undoes?: string;
  /** The call should have charged, but the payment waits for the customer. */
  readonly isUnpaid?: boolean;
  /** The source of the call's `amount` and `currency`, if `object` lacks them. */
  readonly money?: Fields;
}

export const PREFIXES = {
  payment_intent: "pi",
  charge: "ch",
  refund: "re",
  customer: "cus",
  transfer: "tr",
  transfer_reversal: "trr",
  balance_transaction: "txn",
  "checkout.session": "cs",
  "billing_portal.session": "bps",
  subscription: "sub",
  invoice: "in",
  price: "price",
  product: "prod",
  event: "evt",
} as const;

/** The fields that hold the id of another object. */
export const LINKS: Readonly<Record<string, Kind>> = {
  customer: "customer",
  payment_intent: "payment_intent",
  charge: "charge",
  latest_charge: "charge",
  source_transaction: "charge",
  transfer: "transfer",
  transfer_reversal: "transfer_reversal",
  balance_transaction: "balance_transaction",
  subscription: "subscription",
  invoice: "invoice",
  latest_invoice: "invoice",
  price: "price",
  product: "product",
};

/** The API path for a kind of object, such as `/v1/checkout/sessions`. */
export function pathOf(kind: Kind): string {
  return `/v1/${kind.replace(".", "/")}s`;
}

export function nowSeconds(): number {
  return Math.floor(Date.now() / 1000);
}

const nulls = (names: string): Fields => Object.fromEntries(names.split(/\s+/).map((name) => [name, null]));

/** The fields that a charge inherits from its intent. */
export const OF_PAYMENT = nulls(`application_fee_amount customer description invoice on_behalf_of payment_method
  receipt_email shipping source statement_descriptor statement_descriptor_suffix transfer_data transfer_group`);

export const DEFAULTS: Readonly<Record<Kind, Fields>> = {
  payment_intent: {
    ...OF_PAYMENT,
    ...nulls(`allowed_payment_method_types application automatic_payment_methods canceled_at cancellation_reason
      customer_account excluded_payment_method_types last_payment_error latest_charge managed_payments next_action
      payment_method_configuration_details payment_method_options payment_record processing review setup_future_usage`),
    ...{ amount_capturable: 0, amount_received: 0, capture_method: "automatic", confirmation_method: "automatic" },
    ...{ payment_method_types: ["card"], status: "requires_payment_method" },
  },
  charge: {
    ...OF_PAYMENT,
    ...nulls(`application application_fee balance_transaction calculated_statement_descriptor
      failure_balance_transaction failure_code failure_message payment_intent receipt_number review source_transfer`),
    ...{ amount_captured: 0, amount_refunded: 0, captured: false, disputed: false, paid: true, refunded: false },
    billing_details: { address: nulls("city country line1 line2 postal_code state"), ...nulls("email name phone") },
    fraud_details: {},
    outcome: { network_status: "approved_by_network", reason: null, risk_level: "normal", type: "authorized" },
    payment_method_details: { type: "card", card: { brand: "visa", last4: "4242" } },
    receipt_url: "https://pay.stripe.invalid/receipts/test",
    status: "succeeded",
  },
  refund: {
    ...nulls(`application balance_transaction customer customer_account payment_intent payment_method reason
      receipt_number source_transfer_reversal transfer_reversal`),
    status: "succeeded",
  },
  customer: {
    ...nulls(`address business_name currency default_source description discount email individual_name invoice_prefix
      name phone shipping test_clock`),
    ...{ balance: 0, delinquent: false, next_invoice_sequence: 1, preferred_locales: [], tax_exempt: "none" },
    invoice_settings: nulls("custom_fields default_payment_method footer rendering_options"),
  },
  transfer: {
    ...nulls("balance_transaction description destination source_transaction transfer_group"),
    ...{ amount_reversed: 0, reversed: false, source_type: "card" },
    reversals: { object: "list", data: [], has_more: false },
  },
  transfer_reversal: nulls("balance_transaction destination_payment_refund source_refund"),
  balance_transaction: { ...nulls("description exchange_rate"), fee_details: [], status: "pending" },
  "checkout.session": {
    ...nulls(`allow_promotion_codes billing_address_collection cancel_url client_reference_id client_secret
      collected_information consent customer customer_creation customer_details customer_email invoice locale
      payment_intent payment_link recovered_from return_url setup_intent shipping_cost submit_type subscription
      success_url url`),
    ...{ mode: "payment", status: "open", payment_status: "unpaid", payment_method_types: ["card"], ui_mode: "hosted" },
    ...{ custom_fields: [], discounts: [], shipping_options: [], automatic_tax: { enabled: false, status: null } },
    total_details: { amount_discount: 0, amount_shipping: 0, amount_tax: 0 },
  },
  "billing_portal.session": {
    ...nulls("customer customer_account flow locale on_behalf_of return_url"),
    configuration: "bpc_default",
    metadata: undefined,
  },
  subscription: {
    ...nulls(`application cancel_at canceled_at customer days_until_due default_payment_method default_source
      description ended_at latest_invoice pause_collection payment_settings pending_setup_intent pending_update schedule
      test_clock trial_end trial_settings trial_start`),
    ...{ status: "active", cancel_at_period_end: false, collection_method: "charge_automatically", discounts: [] },
    ...{ automatic_tax: { enabled: false }, cancellation_details: nulls("comment feedback reason") },
    items: { object: "list", data: [], has_more: false },
  },
  invoice: {
    ...nulls(`application charge confirmation_secret customer customer_email customer_name default_payment_method
      description due_date next_payment_attempt number parent payment_intent subscription test_clock`),
    ...{ status: "draft", paid: false, attempted: false, attempt_count: 0, amount_paid: 0, starting_balance: 0 },
    ...{ billing_reason: "subscription_create", collection_method: "charge_automatically", discounts: [] },
    ...{ hosted_invoice_url: "https://invoice.stripe.invalid/i/test", invoice_pdf: "https://pay.stripe.invalid/pdf" },
    ...{ lines: { object: "list", data: [], has_more: false }, default_tax_rates: [] },
    status_transitions: nulls("finalized_at marked_uncollectible_at paid_at voided_at"),
  },
  price: { ...nulls("lookup_key nickname recurring"), active: true, billing_scheme: "per_unit", type: "one_time" },
  product: { ...nulls("default_price description"), active: true, images: [], name: "Product", type: "service" },
  event: { metadata: undefined },
};

/** Picks the parameters that are stored as fields on this kind of object. Metadata is merged with that of `before`. */
export function fieldsFrom(kind: Kind, params: Params, before: Fields = {}): Fields {
  const repeated = Object.entries(params).filter(([name]) => Object.hasOwn(DEFAULTS[kind], name));
  const { metadata } = params;
  const merged = metadata === null ? {} : { ...Object(before["metadata"]), ...Object(metadata) };
  const kept = Object.entries(merged).filter(([, value]) => value !== "");
  return { ...Object.fromEntries(repeated), ...(metadata !== undefined && { metadata: Object.fromEntries(kept) }) };
}

/**
 * Stripe's largest amount. Payments from seed data are assumed to have this amount, so that any capture or refund fits.
 */
export const AMOUNT_MAX = 99_999_999;

/** The amount assumed for a price that only the service's seed data mentions. */
const PRICE = 1_000;

/**
 * The fields assumed for an object that the mock did not create. A payment counts as succeeded until a call implies
 * another state.
 */
export function assumedFields(kind: Kind, id: string): Fields {
  const money = { amount: AMOUNT_MAX, currency: "usd" };
  switch (kind) {
    case "customer":
    case "product":
      return {};
    case "price":
      return { currency: "usd", unit_amount: PRICE, unit_amount_decimal: `${PRICE}`, product: `prod_of_${id}` };
    case "checkout.session": {
      const paid = { status: "complete", payment_status: "paid", payment_intent: `pi_of_${id}` };
      return { currency: "usd", amount_subtotal: AMOUNT_MAX, amount_total: AMOUNT_MAX, ...paid };
    }
    case "subscription":
      return { currency: "usd" };
    case "invoice":
      return { currency: "usd", status: "paid", paid: true, amount_due: AMOUNT_MAX, amount_paid: AMOUNT_MAX };
    case "payment_intent": {
      const paid = { status: "succeeded", amount_received: AMOUNT_MAX, latest_charge: `ch_of_${id}` };
      return { ...money, ...paid, client_secret: `${id}_secret_test` };
    }
    case "charge": {
      const [, intent = null] = /^ch_of_(.+)/.exec(id) ?? [];
      const paid = { captured: true, amount_captured: AMOUNT_MAX, balance_transaction: `txn_of_${id}` };
      return { ...money, ...paid, payment_intent: intent };
    }
    case "balance_transaction":
      return { ...money, fee: 0, net: AMOUNT_MAX };
    default:
      return money;
  }
}
