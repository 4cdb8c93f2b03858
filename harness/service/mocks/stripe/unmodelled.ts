/**
 * Finds the parameters of a call that the preset does not model. Ignoring them would give a different result than
 * Stripe.
 */
import { canExpand } from "./expand.ts";
import { listOf, type Params, valueAt } from "./params.ts";
import type { StripeRoute } from "./routes.ts";
import { unknownFieldsIn } from "./search.ts";

/** The parameter values that the mock does not support, by parameter path. */
const VALUES: Readonly<Record<string, RegExp>> = {
  // Bank debits are unsupported, because they stay `processing` for days.
  payment_method: /^pm_(usBankAccount|sepaDebit|bacsDebit|acssDebit|auBecsDebit)/i,
  "payment_method_data.type": /^(?!card$)/,
  // Stripe's test card numbers that trigger a special outcome.
  "payment_method_data.card.number": /^4[01]00 ?0/,
  "source.number": /^4[01]00 ?0/,
  mode: /^(?!payment$|subscription$)/,
  // With these values, Stripe creates an invoice that the mock does not create.
  "invoice_creation.enabled": /^true$/i,
  proration_behavior: /^always_invoice$/,
  collection_method: /^send_invoice$/,
  payment_behavior: /^pending_if_incomplete$/,
};

/**
 * Returns the unmodelled parameters in form notation, such as `payment_method_data[type]`, `expand[sources]`, and
 * `query[disputed]`.
 */
export function unmodelledIn({ kind, accepted }: StripeRoute, params: Params): readonly string[] {
  const hasValue = ([path, pattern]: readonly [string, RegExp]): boolean => {
    const value = valueAt(params, path);
    return value !== undefined && pattern.test(String(value));
  };
  return [
    ...Object.keys(params).filter((name) => name !== "expand" && !accepted.has(name)),
    ...Object.entries(VALUES)
      .filter(hasValue)
      .map(([path]) => path.replaceAll(/\.(\w+)/g, "[$1]")),
    ...listOf(params["expand"]).flatMap((path) => (path === "" || canExpand(path) ? [] : `expand[${path}]`)),
    ...unknownFieldsIn(kind, params["query"]).map((field) => `query[${field}]`),
  ];
}
