/**
 * Stripe stores the response once an endpoint starts executing, usually including a 500 or the endpoint's own 400. If
 * parameter validation fails before that, the key stays free (https://docs.stripe.com/error-low-level).
 */
import { profile } from "./profile.ts";

export const stripeV1 = profile({
  id: "stripe-v1",
  title: "Stripe API v1",
  source: "https://docs.stripe.com/api/idempotent_requests",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, maxLength: 255, missing: "executes", format: "visible-ascii" },
  scope: { endpoint: ["mismatch"] },
  fingerprint: "canonical",
  replay: { body: "verbatim", marker: { header: "idempotent-replayed", value: "true" } },
  inFlight: { answers: [{ status: 409 }] },
  mismatch: [{ status: 400 }],
  mismatchInFlight: [{ status: 400 }, { status: 409 }],
  stored: { validation: ["released", "stored"], failedBeforeEffect: ["stored", "released"], declined: ["stored"] },
  retentionMs: 86_400_000,
  afterRetention: ["new", "kept"],
  internalHeaders: ["idempotent-replayed"],
});
