/** The customer, who pays what a response of the target asks for. */
import type { OpenPayment, Paid } from "../../environment/dependencies/news-feed.ts";

/** `response` is the body that the customer's browser got. A payment intent without its secret there stays open. */
export function paidAfter(response: string, payments: readonly OpenPayment[]): readonly Paid[] {
  return payments.flatMap(({ clientSecret, pay }) =>
    clientSecret === null || response.includes(clientSecret) ? (pay() ?? []) : [],
  );
}
