/** Checkout.com stores only 2xx responses. After any other response, a retry executes the request again. */
import { profile } from "./profile.ts";

export const checkoutCom = profile({
  id: "checkout-com",
  title: "Checkout.com",
  source: "https://www.checkout.com/docs/payments/manage-payments/idempotency",
  asOf: "2026-12-01",
  key: { placement: { header: "Cko-Idempotency-Key" }, missing: "executes", format: "visible-ascii" },
  replay: { body: "verbatim" },
  inFlight: { answers: [{ status: 409 }] },
  stored: { validation: ["released"], failedBeforeEffect: ["released"] },
  retentionMs: 86_400_000,
  afterRetention: ["new"],
});
