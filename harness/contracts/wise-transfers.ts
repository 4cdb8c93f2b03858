/**
 * The key is a field of the body. Balances, cards, and profiles take theirs in the header `X-idempotence-uuid` instead.
 */
import type { Contract } from "../model/target/contract.ts";

export const wiseTransfers: Contract = {
  id: "wise-transfers",
  title: "Wise transfers",
  source: "https://docs.wise.com/api-reference/2026q3/standard-transfer/transfercreate",
  asOf: "2026-12-01",
  key: {
    placement: { body: "/customerTransactionId" },
    maxLength: "undocumented",
    missing: "undocumented",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "current-state", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  // Nothing says what another payload gets.
  levels: { "no-replay-across-mismatch": "should" },
};
