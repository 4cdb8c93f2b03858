/**
 * Unlike payouts, a transfer gets 409 while the first request is in process. A key has 4 to 36 characters, so Idemproof
 * sends nothing but UUIDs. The status for another payload is not published.
 */
import { profile } from "./profile.ts";

export const razorpayTransfers = profile({
  id: "razorpay-transfers",
  title: "Razorpay transfers",
  source: "https://razorpay.com/docs/api/x/payout-idempotency/",
  asOf: "2026-12-01",
  key: { placement: { header: "X-Transfer-Idempotency" }, maxLength: 36, format: "uuid" },
  replay: { body: "current-state" },
  inFlight: { answers: [{ status: 409 }] },
  mismatch: [{ status: 400 }, { status: 409 }, { status: 422 }],
});
