/**
 * GoCardless responds to a retry with 409 and the id of the first resource, which the client then fetches. The
 * documentation does not say that payloads are compared.
 */
import { profile } from "./profile.ts";

export const gocardless = profile({
  id: "gocardless",
  title: "GoCardless",
  source: "https://gocardless.com/blog/idempotency-keys/",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, missing: "executes", format: "visible-ascii" },
  fingerprint: "none",
  replay: { body: "current-state", statuses: [409] },
  stored: { validation: ["released"], failedBeforeEffect: ["released"] },
});
