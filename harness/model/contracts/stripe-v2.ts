/**
 * Unlike in v1, a retry runs failed work again and gets an updated response. Successful work is not repeated. Keys
 * apply to POST and DELETE.
 */
import { profile } from "./profile.ts";

export const stripeV2 = profile({
  id: "stripe-v2",
  title: "Stripe API v2",
  source: "https://docs.stripe.com/api-v2-overview#idempotency",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, maxLength: 255, missing: "executes", format: "visible-ascii" },
  replay: { body: "current-state" },
  stored: { validation: ["released"], failedBeforeEffect: ["released"] },
  retentionMs: 2_592_000_000,
  afterRetention: ["new"],
  // Only a recommendation, because Stripe does not document the v2 response to a reused key with a different payload.
  levels: { "no-replay-across-mismatch": "should" },
});
