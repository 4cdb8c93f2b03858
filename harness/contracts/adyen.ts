/**
 * A duplicate in flight is 422 or 409 with the error code 704. Every answer repeats the header of the key, so it marks no
 * replay. Keys are kept for 7 to 14 days.
 */
import type { Contract } from "../model/target/contract.ts";

export const adyen: Contract = {
  id: "adyen",
  title: "Adyen",
  source: "https://docs.adyen.com/development-resources/api-idempotency",
  asOf: "2026-12-01",
  key: {
    placement: { header: "idempotency-key" },
    maxLength: 64,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: {
    answers: [
      { status: 422, pointer: "/errorCode", value: "704" },
      { status: 409, pointer: "/errorCode", value: "704" },
    ],
    retryAfter: "optional",
  },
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
