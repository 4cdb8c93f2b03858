/**
 * GraphQL. A retry gets the transaction in its current state. Another payload, and a request while the first is at work,
 * get a list of errors with status 200, which counts as a refusal.
 */
import type { Contract } from "../model/target/contract.ts";

export const braintree: Contract = {
  id: "braintree",
  title: "Braintree GraphQL",
  source: "https://developer.paypal.com/braintree/graphql/reference/types/charge-payment-method-input.md",
  asOf: "2026-12-01",
  key: {
    placement: { body: "/variables/input/apiRequestKey" },
    maxLength: "undocumented",
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "current-state", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 2_592_000_000,
  afterRetention: ["new"],
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
