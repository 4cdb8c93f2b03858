/** The life of a payment in the Stripe preset: created, confirmed, captured or cancelled, and refunded. */
import { type Made, type Params, StripeError, type StripeObject, type StripeObjects } from "./stripe-objects.ts";

/** Stripe's test cards for declines, such as `pm_card_chargeDeclined`. */
const DECLINED_CARD = /chargeDeclined/i;
/** Stripe's largest amount. A payment from seed data has it, so that any capture or refund fits. */
const AMOUNT_MAX = 99_999_999;
const UNKNOWN_MONEY = { amount: AMOUNT_MAX, currency: "usd" };
const UNCONFIRMED = ["requires_payment_method", "requires_confirmation"];

export class StripePayments {
  readonly #objects: StripeObjects;

  constructor(objects: StripeObjects) {
    this.#objects = objects;
  }

  createCustomer(params: Params): Made {
    return { object: this.#objects.create("customer", params, { email: null, name: null, balance: 0 }) };
  }

  createIntent(params: Params): Made {
    const intent = this.#objects.create("payment_intent", params, {
      ...moneyIn(params),
      ...{ amount_capturable: 0, amount_received: 0, customer: null, payment_method: null, latest_charge: null },
      ...{ last_payment_error: null, next_action: null, payment_method_types: ["card"] },
      capture_method: params["capture_method"] ?? "automatic",
      status: params["payment_method"] === undefined ? "requires_payment_method" : "requires_confirmation",
    });
    intent["client_secret"] = `${intent["id"]}_secret_test`;
    return String(params["confirm"]) === "true" ? this.confirm(String(intent["id"]), {}) : { object: intent };
  }

  confirm(id: string, params: Params): Made {
    const intent = this.#objects.update(this.#intentIn(id, UNCONFIRMED, "confirm"), params);
    const isManual = (params["capture_method"] ?? intent["capture_method"]) === "manual";
    intent["status"] = "requires_payment_method";
    const charge = this.createCharge({ ...intent, capture: !isManual }).object;
    this.#objects.update(Object.assign(charge, { payment_intent: id }), {});
    const state = isManual
      ? { status: "requires_capture", amount_capturable: intent["amount"] }
      : { status: "succeeded", amount_received: intent["amount"] };
    return { object: Object.assign(intent, state, { latest_charge: charge["id"] }) };
  }

  capture(id: string, params: Params): Made {
    const intent = this.#intentIn(id, ["requires_capture"], "capture");
    const { object: charge } = this.captureCharge(this.#chargeIdOf(intent), { amount: params["amount_to_capture"] });
    const state = { status: "succeeded", amount_capturable: 0, amount_received: charge["amount_captured"] };
    return { object: Object.assign(intent, state) };
  }

  cancel(id: string): Made {
    const intent = this.#intentIn(id, ["requires_capture", ...UNCONFIRMED], "cancel");
    return { object: Object.assign(intent, { status: "canceled", amount_capturable: 0 }), undoes: id };
  }

  createCharge(params: Params): Made {
    const money = moneyIn(params);
    if (DECLINED_CARD.test(`${params["payment_method"]} ${params["source"]}`))
      throw new StripeError(402, "card_declined", "Your card was declined.");
    const captured = String(params["capture"]) !== "false";
    const amounts = { amount_captured: captured ? money.amount : 0, amount_refunded: 0 };
    const state = { status: "succeeded", paid: true, captured, refunded: false, payment_intent: null };
    return { object: this.#objects.create("charge", params, { ...money, ...amounts, ...state }) };
  }

  captureCharge(id: string, params: Params): Made {
    const charge = this.#objects.adopt("charge", id, UNKNOWN_MONEY);
    if (charge["captured"]) throw new StripeError(400, "charge_already_captured", `Charge ${id} is already captured.`);
    const amount = partOf(Number(charge["amount"]), params);
    return { object: Object.assign(charge, { captured: true, amount_captured: amount }) };
  }

  refund(params: Params): Made {
    const charge = this.#chargeToRefund(params);
    const { id, currency, payment_intent = null } = charge;
    const refunded = Number(charge["amount_refunded"] ?? 0);
    const left = Number(charge["amount_captured"] || charge["amount"]) - refunded;
    if (left === 0) throw new StripeError(400, "charge_already_refunded", `Charge ${id} has already been refunded.`);
    const amount = partOf(left, params);
    Object.assign(charge, { amount_refunded: refunded + amount, refunded: amount === left });
    const fields = { amount, currency, charge: id, payment_intent, reason: null, status: "succeeded" };
    const object = this.#objects.create("refund", params, fields);
    return amount === left ? { object, undoes: String(payment_intent ?? id) } : { object };
  }

  #chargeToRefund({ charge, payment_intent: intent }: Params): StripeObject {
    if (typeof charge === "string") return this.#objects.adopt("charge", charge, UNKNOWN_MONEY);
    if (typeof intent !== "string") throw missing("payment_intent");
    const paid = this.#intentIn(intent, ["succeeded", "requires_capture"], "refund");
    return this.#objects.get("charge", this.#chargeIdOf(paid));
  }

  /** An intent from seed data is assumed to be in the first of these states. */
  #intentIn(id: string, states: readonly string[], verb: string): StripeObject {
    const intent = this.#objects.adopt("payment_intent", id, { ...UNKNOWN_MONEY, status: states[0] });
    if (states.includes(String(intent["status"]))) return intent;
    const message = `You cannot ${verb} this PaymentIntent because it has a status of ${intent["status"]}.`;
    throw new StripeError(400, "payment_intent_unexpected_state", message);
  }

  #chargeIdOf(intent: StripeObject): string {
    intent["latest_charge"] ??= this.#objects.create("charge", {}, { ...UNKNOWN_MONEY, payment_intent: intent["id"] })[
      "id"
    ];
    return String(intent["latest_charge"]);
  }
}

function moneyIn(params: Params): { readonly amount: number; readonly currency: string } {
  const { amount, currency } = params;
  if (amount === undefined) throw missing("amount");
  if (typeof currency !== "string") throw missing("currency");
  return { amount: partOf(Number.MAX_SAFE_INTEGER, params), currency: currency.toLowerCase() };
}

/** The amount in the parameters. Default: the whole. */
function partOf(whole: number, { amount = whole }: Params): number {
  if (!/^[1-9]\d*$/.test(String(amount)))
    throw new StripeError(400, "parameter_invalid_integer", `Invalid positive integer: ${amount}`);
  if (Number(amount) > whole)
    throw new StripeError(400, "amount_too_large", `The amount ${amount} is greater than the available ${whole}.`);
  return Number(amount);
}

function missing(name: string): StripeError {
  return new StripeError(400, "parameter_missing", `Missing required param: ${name}.`);
}
