/**
 * Unlike payouts, a transfer answers 409 while the first request is in process. A key has 4 to 36 characters, so the
 * harness sends nothing but UUIDs. The status for another payload is not published.
 */
import type { Contract } from "../model/target/contract.ts";

export const razorpayTransfers: Contract = {
  id: "razorpay-transfers",
  title: "Razorpay transfers",
  source: "https://razorpay.com/docs/api/x/payout-idempotency/",
  asOf: "2026-12-01",
  key: {
    placement: { header: "X-Transfer-Idempotency" },
    maxLength: 36,
    missing: "undocumented",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "current-state", statuses: [], headers: [], marker: null },
  inFlight: { answers: [{ status: 409 }], retryAfter: "optional" },
  mismatch: [{ status: 400 }, { status: 409 }, { status: 422 }],
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
