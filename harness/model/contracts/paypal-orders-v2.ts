/** A retry gets the resource's current state, with status 200 instead of the original 201. */
import { profile } from "./profile.ts";

export const paypalOrdersV2 = profile({
  id: "paypal-orders-v2",
  title: "PayPal Orders v2",
  source: "https://developer.paypal.com/api/rest/reference/idempotency/",
  asOf: "2026-12-01",
  key: { placement: { header: "PayPal-Request-Id" }, maxLength: 108, format: "visible-ascii" },
  scope: { endpoint: ["separate"] },
  replay: { body: "current-state", statuses: [200] },
  inFlight: { answers: [{ status: 409 }] },
  stored: { failedBeforeEffect: ["released"] },
  retentionMs: 21_600_000,
});
