/**
 * Keeps successes only. The key belongs to the API key of the caller and does not depend on the route.
 */
import type { Contract } from "../model/target/contract.ts";

export const modernTreasury: Contract = {
  id: "modern-treasury",
  title: "Modern Treasury",
  source: "https://docs.moderntreasury.com/reference/idempotent-requests",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: "undocumented",
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: ["separate"], endpoint: ["shared", "mismatch"], query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: [{ status: 409 }], retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: ["released"], failedBeforeEffect: ["released"], declined: ["released"] },
  retentionMs: 86_400_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  // Nothing says what another payload gets.
  levels: { "no-replay-across-mismatch": "should" },
};
