/**
 * A replay is 201 with the current status of the resource. Another payload must not change the resource; its answer is left to
 * the bank.
 */
import type { Contract } from "../model/target/contract.ts";

export const openBankingUk: Contract = {
  id: "open-banking-uk",
  title: "Open Banking UK, read/write API v4.0",
  source: "https://github.com/OpenBankingUK/read-write-api-docs-pub",
  asOf: "2026-12-01",
  key: {
    placement: { header: "x-idempotency-key" },
    maxLength: 40,
    missing: [{ status: 400 }],
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "current-state", statuses: [], headers: [], marker: null },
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
