/**
 * GraphQL. A retry gets the transaction in its current state. Another payload, and a request while the first is
 * running, get a list of errors with status 200, which counts as a refusal.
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
