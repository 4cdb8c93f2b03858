/**
 * Every further request with the key is blocked with 409 for a day, whatever its payload. A key has 16 to 36 characters, so
 * the harness sends nothing but UUIDs.
 */
import type { Contract } from "../model/target/contract.ts";

export const mangopay: Contract = {
  id: "mangopay",
  title: "Mangopay",
  source: "https://docs.mangopay.com/guide/idempotency-support",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: 36,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "none",
  replay: { body: "current-state", statuses: [409], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 86_400_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
