/**
 * Repeats the first answer whatever the payload, and refuses a duplicate in flight.
 */
import type { Contract } from "../model/target/contract.ts";

export const worldlineDirect: Contract = {
  id: "worldline-direct",
  title: "Worldline Direct",
  source: "https://docs.direct.worldline-solutions.com/integration/api-developer-guide/idempotent-requests",
  asOf: "2026-12-01",
  key: {
    placement: { header: "X-GCS-Idempotence-Key" },
    maxLength: 40,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "none",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: [{ status: 409 }], retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 86_400_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
