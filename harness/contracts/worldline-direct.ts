/**
 * Repeats the first outcome whatever the payload, with the payment's current status. Refuses a duplicate in flight.
 */
import { profile } from "./profile.ts";

export const worldlineDirect = profile({
  id: "worldline-direct",
  title: "Worldline Direct",
  source: "https://docs.direct.worldline-solutions.com/integration/api-developer-guide/idempotent-requests",
  asOf: "2026-12-01",
  key: { placement: { header: "X-GCS-Idempotence-Key" }, maxLength: 40, missing: "executes", format: "visible-ascii" },
  fingerprint: "none",
  replay: { body: "current-state" },
  inFlight: { answers: [{ status: 409 }] },
  retentionMs: 86_400_000,
});
