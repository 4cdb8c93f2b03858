/**
 * The key is a field of the body. Bank transfers keep it for at least seven days, and authorisations of a transfer for 48
 * hours: those need a `retentionMs` of their own.
 */
import type { Contract } from "../model/target/contract.ts";

export const plaidTransfers: Contract = {
  id: "plaid-transfers",
  title: "Plaid bank transfers",
  source: "https://www.plaid.com/docs/bank-transfers/idempotency-and-retries/",
  asOf: "2026-12-01",
  key: {
    placement: { body: "/idempotency_key" },
    maxLength: "undocumented",
    missing: "undocumented",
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
  retentionMs: 604_800_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  // Nothing says what another payload gets.
  levels: { "no-replay-across-mismatch": "should" },
};
