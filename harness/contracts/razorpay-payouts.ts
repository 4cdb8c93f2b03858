/**
 * The key is mandatory and has 4 to 36 characters, so the harness sends nothing but UUIDs. A replay shows the current status of
 * the payout.
 */
import type { Contract } from "../model/target/contract.ts";

export const razorpayPayouts: Contract = {
  id: "razorpay-payouts",
  title: "RazorpayX payouts",
  source: "https://razorpay.com/docs/api/x/payout-idempotency/",
  asOf: "2026-12-01",
  key: {
    placement: { header: "X-Payout-Idempotency" },
    maxLength: 36,
    missing: [{ status: 400 }],
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "current-state", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: [{ status: 400 }],
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 604_800_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
