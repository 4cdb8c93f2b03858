/**
 * A retry gets 201 with the first answer, and 409 while the first request is in progress. Nothing is said of another
 * payload.
 */
import type { Contract } from "../model/target/contract.ts";

export const dwolla: Contract = {
  id: "dwolla",
  title: "Dwolla",
  source: "https://developers.dwolla.com/docs/api-reference/api-fundamentals/idempotency-key.md",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: "undocumented",
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: [{ status: 409 }], retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 86_400_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  // Nothing says what another payload gets.
  levels: { "no-replay-across-mismatch": "should" },
};
