/**
 * A replay is an error: 409 with the id of the first resource, which the client then fetches. Nothing says that payloads are
 * compared.
 */
import type { Contract } from "../model/target/contract.ts";

export const gocardless: Contract = {
  id: "gocardless",
  title: "GoCardless",
  source: "https://gocardless.com/blog/idempotency-keys/",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: "undocumented",
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "none",
  replay: { body: "current-state", statuses: [409], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: ["released"], failedBeforeEffect: ["released"], declined: "undocumented" },
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
