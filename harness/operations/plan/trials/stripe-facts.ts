/**
 * Lists the Stripe messages that report the same fact, such as a payment. A receiver may act on any of them, but only
 * once.
 */

export const RETURN = "the customer's return";

const FACTS: readonly (readonly string[])[] = [
  [
    ...["charge.succeeded", "charge.captured", "payment_intent.succeeded", "checkout.session.completed", RETURN],
    ...["invoice.paid", "invoice.payment_succeeded"],
  ],
  ["charge.succeeded", "payment_intent.amount_capturable_updated"],
  ["charge.failed", "payment_intent.payment_failed", "invoice.payment_failed"],
  ["customer.subscription.created", "checkout.session.completed", RETURN],
  ["refund.created", "charge.refunded"],
];

/**
 * Messages on any of which a receiver may grant access, so they may race. They can also describe two separate state
 * changes.
 */
const RIVALS = [
  ...["customer.subscription.created", "customer.subscription.updated", "checkout.session.completed", RETURN],
  ...["invoice.paid", "invoice.payment_succeeded"],
];

export function isSameFact(one: string, other: string): boolean {
  return FACTS.some((fact) => areAmong(fact, one, other));
}

export function mayRace(one: string, other: string): boolean {
  return one === other || isSameFact(one, other) || areAmong(RIVALS, one, other);
}

/**
 * Whether both messages have one of these types and concern the same object. A suffix, as in `charge.succeeded (2)` or
 * `invoice.paid of the renewal`, identifies the object.
 */
function areAmong(types: readonly string[], one: string, other: string): boolean {
  const [first, second] = [one, other].map((name) => /^(\w+\.[\w.]+|.*?)( \(\d+\)| of .*)?$/.exec(name) ?? []);
  return first?.[2] === second?.[2] && [first, second].every((parts) => types.includes(parts?.[1] ?? ""));
}
