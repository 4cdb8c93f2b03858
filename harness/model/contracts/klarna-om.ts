/** Klarna matches a retry by its key alone, and ignores its payload. */
import { profile } from "./profile.ts";

export const klarnaOm = profile({
  id: "klarna-om",
  title: "Klarna Order Management",
  source: "https://docs.klarna.com/api/escalation-and-retry-policy/",
  asOf: "2026-12-01",
  key: { placement: { header: "Klarna-Idempotency-Key" }, missing: "executes", format: "visible-ascii" },
  fingerprint: "none",
  replay: { body: "verbatim" },
  retentionMs: 86_400_000,
});
