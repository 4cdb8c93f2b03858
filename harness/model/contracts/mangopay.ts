/**
 * For one day, any request that reuses a key gets 409, regardless of its payload. A key has 16 to 36 characters, so
 * Idemproof sends only UUIDs.
 */
import { profile } from "./profile.ts";

export const mangopay = profile({
  id: "mangopay",
  title: "Mangopay",
  source: "https://docs.mangopay.com/guide/idempotency-support",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, maxLength: 36, missing: "executes", format: "uuid" },
  fingerprint: "none",
  replay: { body: "current-state", statuses: [409] },
  retentionMs: 86_400_000,
});
