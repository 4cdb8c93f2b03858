/**
 * A retry gets the first outcome with the payment's current status, regardless of its payload. A concurrent duplicate
 * is refused.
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
