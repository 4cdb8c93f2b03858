/** Stripe's test cards, by their names such as `pm_card_visa_chargeDeclined` (https://docs.stripe.com/testing). */
import { StripeError } from "./errors.ts";
import type { Fields } from "./kinds.ts";

export interface Decline {
  readonly code: string;
  readonly decline_code: string;
}

export const GENERIC_DECLINE: Decline = { code: "card_declined", decline_code: "generic_decline" };
export const NOT_AUTHENTICATED: Decline = { code: "authentication_required", decline_code: "authentication_required" };
export const DECLINED = "Your card was declined.";

/** The first match counts. */
const DECLINES: readonly (readonly [RegExp, Decline])[] = [
  [/InsufficientFunds/i, { code: "card_declined", decline_code: "insufficient_funds" }],
  [/LostCard/i, { code: "card_declined", decline_code: "lost_card" }],
  [/StolenCard/i, { code: "card_declined", decline_code: "stolen_card" }],
  [/ExpiredCard/i, { code: "expired_card", decline_code: "expired_card" }],
  [/IncorrectCvc/i, { code: "incorrect_cvc", decline_code: "incorrect_cvc" }],
  [/ProcessingError/i, { code: "processing_error", decline_code: "processing_error" }],
  [/Fraudulent|radarBlock/i, { code: "card_declined", decline_code: "fraudulent" }],
  [/chargeDeclined|chargeCustomerFail/i, GENERIC_DECLINE],
];

export function declineOf(card: unknown): Decline | undefined {
  return DECLINES.find(([name]) => name.test(String(card)))?.[1];
}

export function needsAuthentication(card: unknown): boolean {
  return /threeDSecure2?Required|authenticationRequired/i.test(String(card));
}

/** The 402 error for a declined card. `more` adds fields such as the failed charge and the payment intent. */
export function cardError(decline: Decline, more: Fields = {}): StripeError {
  return new StripeError(402, DECLINED, { type: "card_error", ...decline, ...more }, true);
}

/** The test card that the simulated customer uses. Payments with it succeed. */
export const GOOD_CARD = "pm_card_visa";

export const DECLINED_CARD = "pm_card_chargeDeclined";

export const CARD = { brand: "visa", country: "US", exp_month: 12, exp_year: 2099, funding: "credit", last4: "4242" };

export function paymentMethodOf(id: unknown): Fields {
  return { id, object: "payment_method", type: "card", card: CARD, livemode: false, metadata: {} };
}
