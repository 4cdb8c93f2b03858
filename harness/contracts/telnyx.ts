/**
 * Keeps successes only, and compares the bytes of the body. A key has letters, digits, `_`, `:`, and `-` only, so the harness
 * sends nothing but UUIDs.
 */
import type { Contract } from "../model/target/contract.ts";

export const telnyx: Contract = {
  id: "telnyx",
  title: "Telnyx",
  source: "https://developers.telnyx.com/docs/development/api-fundamentals/idempotency",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: 255,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: ["mismatch"] },
  fingerprint: "raw",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: [{ status: 422 }],
  mismatchInFlight: "undocumented",
  stored: { validation: ["released"], failedBeforeEffect: ["released"], declined: ["released"] },
  retentionMs: 86_400_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
