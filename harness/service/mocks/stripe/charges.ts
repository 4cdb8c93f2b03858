/** Charges and their refunds. An intent makes a charge for each attempt to pay. */
import { booked } from "./balance.ts";
import { CARD, cardError, DECLINED, type Decline, declineOf, NOT_AUTHENTICATED, needsAuthentication } from "./cards.ts";
import { missing, refused } from "./errors.ts";
import { type Fields, fieldsFrom, type Made, type StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";
import { moneyIn, type Params, partOf, valueAt } from "./params.ts";
import { newTransfer, reverseTransfer } from "./transfers.ts";

export const UNCAPTURED = { captured: false, amount_captured: 0, balance_transaction: null };

/** Creates a charge. If `injected` is set, the card is declined with that reason. */
export function createCharge(objects: StripeObjects, params: Params, _: string, injected?: Decline): Made {
  const { source, payment_method: method, customer } = params;
  const fields = { ...fieldsFrom("charge", params), ...moneyIn(params) };
  const card = source ?? method ?? (customer && objects.get("customer", String(customer))["default_source"]);
  // Decline a card that needs authentication, because only a payment intent can ask the customer for it.
  const decline = injected ?? declineOf(card) ?? (needsAuthentication(card) ? NOT_AUTHENTICATED : undefined);
  const charge = attempted(objects, fields, decline);
  if (decline !== undefined) throw cardError(decline, { charge: charge.id });
  if (params["capture"] !== false) captured(objects, charge, Number(charge["amount"]));
  return { object: objects.announce("charge.succeeded", charge) };
}

/** Creates an authorized but uncaptured charge, or a failed charge if `decline` is set. */
export function attempted(objects: StripeObjects, fields: Fields, decline?: Decline, card: Fields = {}): StripeObject {
  const details = { type: "card", card: { ...CARD, overcapture: { status: "unavailable" }, ...card } };
  const failure = decline && {
    ...{ status: "failed", paid: false, failure_code: decline.code, failure_message: DECLINED, receipt_url: null },
    outcome: { network_status: "declined_by_network", reason: decline.decline_code, type: "issuer_declined" },
  };
  const charge = objects.create("charge", { ...fields, payment_method_details: details, ...failure });
  return decline === undefined ? charge : objects.announce("charge.failed", charge);
}

/** Adds this amount to what is captured. With `transfer_data`, the money goes on to a connected account. */
export function captured(objects: StripeObjects, charge: StripeObject, amount: number): StripeObject {
  objects.change(charge, { captured: true, amount_captured: Number(charge["amount_captured"]) + amount });
  const { destination, amount: share = amount } = Object(charge["transfer_data"]);
  if (destination !== undefined && share > 0) {
    const { currency, transfer_group } = charge;
    const transfer = newTransfer(objects, { destination, amount: share, currency, transfer_group });
    objects.announce("transfer.created", objects.change(transfer, { source_transaction: charge.id }));
    objects.change(charge, { transfer: transfer.id });
  }
  return booked(objects, charge, amount);
}

export function captureCharge(objects: StripeObjects, params: Params, id: string, injected?: Decline): Made {
  const charge = objects.expect("charge", id, UNCAPTURED);
  if (charge["captured"]) throw refused(`Charge ${id} has already been captured.`, "charge_already_captured");
  if (charge["refunded"]) throw refused(`Charge ${id} has already been refunded.`, "charge_already_refunded");
  if (!charge["paid"]) throw refused(`Charge ${id} has failed, and cannot be captured.`);
  if (charge["payment_intent"]) throw refused(`${ofIntent(charge)} You must capture the PaymentIntent instead.`);
  const amount = partOf(Number(charge["amount"]), params["amount"]);
  if (injected !== undefined) throw cardError(injected, { charge: id });
  captured(objects, objects.change(charge, fieldsFrom("charge", params, charge)), amount);
  return { object: objects.announce("charge.captured", charge) };
}

export function createRefund(objects: StripeObjects, params: Params): Made {
  const charge = refundable(objects, params);
  const { id, currency, payment_intent } = charge;
  const before = Number(charge["amount_refunded"]);
  const left = Number(charge[charge["captured"] ? "amount_captured" : "amount"]) - before;
  if (left === 0) throw refused(`Charge ${id} has already been refunded.`, "charge_already_refunded");
  const amount = partOf(left, params["amount"]);
  if (!charge["captured"] && amount < left) throw refused("You cannot partially refund an uncaptured charge.");
  const reversal = params["reverse_transfer"] ? reversalFor(objects, charge, amount / left) : null;
  objects.change(charge, { amount_refunded: before + amount, refunded: amount === left });
  const fields = { amount, currency, charge: id, payment_intent, transfer_reversal: reversal };
  const object = objects.create("refund", { ...fieldsFrom("refund", params), ...fields });
  if (charge["captured"]) booked(objects, object, -amount);
  objects.announce("refund.created", object);
  objects.announce("charge.refunded", charge);
  return amount === left ? { object, undoes: String(payment_intent ?? id) } : { object };
}

function refundable(objects: StripeObjects, { charge: id, payment_intent: intent }: Params): StripeObject {
  if (typeof id !== "string" && typeof intent !== "string") throw missing("payment_intent");
  const chargeId = id ?? objects.expect("payment_intent", String(intent), {})["latest_charge"];
  const charge = chargeId === null ? null : objects.expect("charge", String(chargeId), {});
  if (!charge?.["paid"]) throw refused(`This payment (${id ?? intent}) does not have a successful charge to refund.`);
  if (charge["captured"] || charge["refunded"] || !charge["payment_intent"]) return charge;
  const advice =
    "You must cancel the PaymentIntent to reverse the authorization instead of refunding the Charge directly.";
  throw refused(`${ofIntent(charge)} ${advice}`);
}

/**
 * Reverses the same share of the charge's transfer. Returns null if there is no transfer, or nothing left to reverse.
 */
function reversalFor(objects: StripeObjects, charge: StripeObject, share: number): unknown {
  if (typeof charge["transfer"] !== "string") return null;
  const transfer = objects.get("transfer", charge["transfer"]);
  const amount = Math.round(share * (Number(transfer["amount"]) - Number(transfer["amount_reversed"])));
  return amount === 0 ? null : valueAt(reverseTransfer(objects, { amount }, transfer.id), "object.id");
}

function ofIntent(charge: StripeObject): string {
  return `This uncaptured Charge was created by a PaymentIntent (${charge["payment_intent"]}).`;
}
