/**
 * Keeps successes only, and compares the bytes of the body. A key has letters, digits, `_`, `:`, and `-` only, so
 * Idemproof sends nothing but UUIDs.
 */
import { profile } from "./profile.ts";

export const telnyx = profile({
  id: "telnyx",
  title: "Telnyx",
  source: "https://developers.telnyx.com/docs/development/api-fundamentals/idempotency",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, maxLength: 255, missing: "executes", format: "uuid" },
  scope: { query: ["mismatch"] },
  fingerprint: "raw",
  replay: { body: "verbatim" },
  mismatch: [{ status: 422 }],
  stored: { validation: ["released"], failedBeforeEffect: ["released"], declined: ["released"] },
  retentionMs: 86_400_000,
});
