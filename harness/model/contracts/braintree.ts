/**
 * Braintree's GraphQL API. A retry gets the transaction in its current state. A different payload or a concurrent
 * duplicate gets status 200 with a list of errors, which counts as a refusal.
 */
import { profile } from "./profile.ts";

export const braintree = profile({
  id: "braintree",
  title: "Braintree GraphQL",
  source: "https://developer.paypal.com/braintree/graphql/reference/types/charge-payment-method-input.md",
  asOf: "2026-12-01",
  key: { placement: { body: "/variables/input/apiRequestKey" }, missing: "executes", format: "visible-ascii" },
  replay: { body: "current-state" },
  retentionMs: 2_592_000_000,
  afterRetention: ["new"],
});
