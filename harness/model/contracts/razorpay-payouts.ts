/**
 * The key is mandatory and has 4 to 36 characters, so Idemproof sends nothing but UUIDs. A replay shows the current
 * status of the payout.
 */
import { profile } from "./profile.ts";

export const razorpayPayouts = profile({
  id: "razorpay-payouts",
  title: "RazorpayX payouts",
  source: "https://razorpay.com/docs/api/x/payout-idempotency/",
  asOf: "2026-12-01",
  key: { placement: { header: "X-Payout-Idempotency" }, maxLength: 36, missing: [{ status: 400 }], format: "uuid" },
  replay: { body: "current-state" },
  mismatch: [{ status: 400 }],
  retentionMs: 604_800_000,
});
