/** Creates a Stripe balance transaction for each movement of money. The mock's balance never runs out. */
import type { StripeObject } from "./kinds.ts";
import type { StripeObjects } from "./objects.ts";

/** A fee of the usual size, so that `net` differs from `amount`. */
const FEE = { share: 0.029, fixed: 30 };

/** Gives the object its `balance_transaction`. A negative amount leaves the account. */
export function booked(objects: StripeObjects, source: StripeObject, amount: number): StripeObject {
  const type = source.object === "transfer_reversal" ? "transfer_refund" : source.object;
  const fee = type === "charge" ? Math.round(amount * FEE.share) + FEE.fixed : 0;
  const money = { amount, fee, net: amount - fee, currency: source["currency"] };
  const fields = { type, reporting_category: source.object, source: source.id, available_on: source["created"] };
  return objects.change(source, {
    balance_transaction: objects.create("balance_transaction", { ...money, ...fields }).id,
  });
}
