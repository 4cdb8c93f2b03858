/**
 * Telnyx stores only successful responses, and compares request bodies byte by byte. A key may contain only letters,
 * digits, `_`, `:`, and `-`, so Idemproof sends only UUIDs.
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
