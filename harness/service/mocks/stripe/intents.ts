/** The life of a payment intent: created, updated, confirmed, and captured or cancelled. */
import { newId } from "../preset.ts";
import {
  cardError,
  type Decline,
  declineOf,
  NOT_AUTHENTICATED,
  needsAuthentication,
  paymentMethodOf,
} from "./cards.ts";
import { attempted, captured, UNCAPTURED } from "./charges.ts";
import { refused } from "./errors.ts";
import { AMOUNT_MAX, type Fields, fieldsFrom, type Made, nowSeconds, OF_PAYMENT, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { booleanOf, moneyIn, type Params, partOf, valueAt } from "./params.ts";

const UNCONFIRMED = ["requires_payment_method", "requires_confirmation", "requires_action"] as const;
const UNEXPECTED = "payment_intent_unexpected_state";
/** These parameters can change only before the payment. */
const TERMS = ["amount", "currency", "payment_method", "payment_method_data", "capture_method"];
const CHALLENGE = "https://hooks.stripe.invalid/3d_secure";
const MULTICAPTURE = { card: { request_multicapture: "if_available" } };
/** The event for each status. Any other status has an event with the status's own name. */
const EVENT_OF_STATUS: Readonly<Record<string, string>> = {
  requires_capture: "amount_capturable_updated",
  requires_payment_method: "payment_failed",
};

/** The fields assumed for an intent from seed data when a call needs it in this state. */
const SEEDED = {
  requires_payment_method: { amount_received: 0, latest_charge: null },
  requires_capture: { amount_received: 0, amount_capturable: AMOUNT_MAX, payment_method_options: MULTICAPTURE },
} as const;

/**
 * Creates a payment intent, and confirms it if requested. If `injected` is set, the card is declined with that reason.
 */
export function createIntent(objects: StripeObjects, params: Params, _: string, injected?: Decline): Made {
  const id = newId("pi");
  const fields = { ...termsIn(params, {}), ...moneyIn(params), client_secret: `${id}_secret_test` };
  const intent = objects.announce("payment_intent.created", objects.create("payment_intent", fields, id));
  return params["confirm"] ? paid(objects, intent, params, injected) : { object: intent };
}

export function updateIntent(objects: StripeObjects, params: Params, id: string): Made {
  const term = TERMS.find((name) => name in params);
  const intent = term ? intentIn(objects, id, UNCONFIRMED, `update the ${term} of`) : objects.get("payment_intent", id);
  const money = term && moneyIn({ ...intent, ...params });
  return { object: objects.change(intent, { ...termsIn(params, intent), ...money }) };
}

export function confirmIntent(objects: StripeObjects, params: Params, id: string, injected?: Decline): Made {
  const intent = intentIn(objects, id, UNCONFIRMED, "confirm");
  objects.change(intent, termsIn(params, intent));
  // After a decline the intent has no payment method, so the call must supply a new one.
  if (intent["last_payment_error"] !== null && intent["payment_method"] === null) {
    const message = "You cannot confirm this PaymentIntent because it's missing a payment method.";
    throw refused(message, UNEXPECTED, { payment_intent: intent });
  }
  return paid(objects, intent, params, injected);
}

export function captureIntent(objects: StripeObjects, params: Params, id: string, injected?: Decline): Made {
  const intent = intentIn(objects, id, ["requires_capture"], "capture");
  const [left, received] = [Number(intent["amount_capturable"]), Number(intent["amount_received"])];
  const isFinal = params["final_capture"] !== false;
  if (!isFinal && !hasMulticapture(intent))
    throw refused("final_capture=false needs payment_method_options[card][request_multicapture]=if_available.");
  const isRelease = isFinal && received > 0 && params["amount_to_capture"] === 0;
  const amount = isRelease ? 0 : partOf(left, params["amount_to_capture"]);
  const charge = authorizationOf(objects, intent);
  if (injected !== undefined) throw cardError(injected, { charge: charge.id, payment_intent: intent });
  const transfer_data = params["transfer_data"] && { ...Object(intent["transfer_data"]), ...params["transfer_data"] };
  const given = { ...params, ...(transfer_data !== undefined && { transfer_data }) };
  if (amount > 0) {
    captured(objects, objects.change(charge, fieldsFrom("charge", given, charge)), amount);
    objects.announce("charge.captured", charge);
  }
  const rest = isFinal ? 0 : left - amount;
  const state = { status: rest > 0 ? "requires_capture" : "succeeded", amount_capturable: rest };
  const fields = { ...fieldsFrom("payment_intent", given, intent), amount_received: received + amount };
  return { object: announced(objects, objects.change(intent, { ...fields, ...state })) };
}

export function cancelIntent(objects: StripeObjects, params: Params, id: string): Made {
  const intent = intentIn(objects, id, ["requires_capture", ...UNCONFIRMED], "cancel");
  const isUnpaid = intent["amount_received"] === 0;
  if (intent["status"] === "requires_capture") authorizationOf(objects, intent);
  const state = { status: "canceled", amount_capturable: 0, next_action: null };
  objects.change(intent, { ...fieldsFrom("payment_intent", params), ...state, canceled_at: nowSeconds() });
  const object = announced(objects, intent);
  return isUnpaid ? { object, undoes: id } : { object };
}

function termsIn(params: Params, before: Fields): Fields {
  const { payment_method_data: data, confirmation_token: token } = params;
  // Put the test card's name into the new payment method's id, because the name decides the outcome of the payment.
  const made = data || token ? `${newId("pm")}_${valueAt(data, "card.token") ?? "card"}` : undefined;
  const method = params["payment_method"] === undefined ? (made ?? params["source"]) : params["payment_method"];
  const status = method === null ? "requires_payment_method" : "requires_confirmation";
  const fields = fieldsFrom("payment_intent", params, before);
  return method === undefined ? fields : { ...fields, payment_method: method, status };
}

function paid(objects: StripeObjects, intent: StripeObject, params: Params, injected: Decline | undefined): Made {
  const { id, amount, currency, metadata, payment_method: card } = intent;
  const isChallenged = injected === undefined && needsAuthentication(card);
  const isAbsent = Boolean(params["off_session"]) && booleanOf(params["off_session"]) !== false;
  if (isChallenged && !isAbsent && !params["error_on_requires_action"]) {
    const state = { status: "requires_action", next_action: nextActionFor(params), last_payment_error: null };
    return { object: announced(objects, objects.change(intent, state)), isUnpaid: true };
  }
  const decline = isChallenged ? NOT_AUTHENTICATED : (injected ?? declineOf(card));
  const handedOn = Object.fromEntries(Object.keys(OF_PAYMENT).map((name) => [name, intent[name]]));
  const multicapture = { status: hasMulticapture(intent) ? "available" : "unavailable" };
  const fields = { ...handedOn, amount, currency, metadata, payment_intent: id };
  const charge = attempted(objects, fields, decline, { multicapture });
  const attempt = { latest_charge: charge.id, next_action: null, last_payment_error: null };
  if (decline !== undefined) {
    const failed = { charge: charge.id, payment_method: paymentMethodOf(card) };
    const state = { status: "requires_payment_method", payment_method: null };
    objects.change(intent, { ...attempt, ...state, last_payment_error: cardError(decline, failed).fields });
    throw cardError(decline, { ...failed, payment_intent: announced(objects, intent) });
  }
  const isHeld =
    (valueAt(intent, "payment_method_options.card.capture_method") || intent["capture_method"]) === "manual";
  objects.announce("charge.succeeded", isHeld ? charge : captured(objects, charge, Number(amount)));
  const state = isHeld
    ? { status: "requires_capture", amount_capturable: amount }
    : { status: "succeeded", amount_received: amount };
  return { object: announced(objects, objects.change(intent, { ...attempt, ...state })) };
}

/** Makes the event of the intent's new status. */
function announced(objects: StripeObjects, intent: StripeObject): StripeObject {
  const status = String(intent["status"]);
  return objects.announce(`payment_intent.${EVENT_OF_STATUS[status] ?? status}`, intent);
}

function nextActionFor({ return_url }: Params): Fields {
  if (!return_url) return { type: "use_stripe_sdk", use_stripe_sdk: { type: "three_d_secure_redirect" } };
  return { type: "redirect_to_url", redirect_to_url: { url: CHALLENGE, return_url } };
}

function hasMulticapture(intent: StripeObject): boolean {
  return valueAt(intent, "payment_method_options.card.request_multicapture") === "if_available";
}

function authorizationOf(objects: StripeObjects, intent: StripeObject): StripeObject {
  return objects.expect("charge", String(intent["latest_charge"]), UNCAPTURED);
}

/**
 * Returns the intent, or throws if its status is not in `states`. An intent from seed data is assumed to have the first
 * status.
 */
function intentIn(
  objects: StripeObjects,
  id: string,
  states: readonly [keyof typeof SEEDED, ...string[]],
  verb: string,
): StripeObject {
  const intent = objects.expect("payment_intent", id, { ...SEEDED[states[0]], status: states[0] });
  if (states.includes(String(intent["status"]))) return intent;
  const message = `You cannot ${verb} this PaymentIntent because it has a status of ${intent["status"]}.`;
  throw refused(message, UNEXPECTED, { payment_intent: intent });
}
