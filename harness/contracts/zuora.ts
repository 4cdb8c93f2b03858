/**
 * Repeats status, headers, and body of every first answer, errors included. Keys count for POST and PATCH.
 */
import type { Contract } from "../model/target/contract.ts";

export const zuora: Contract = {
  id: "zuora",
  title: "Zuora",
  source: "https://developer.zuora.com/docs/guides/idempotent-requests",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: 254,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: ["content-type"], marker: null },
  inFlight: { answers: [{ status: 409 }], retryAfter: "optional" },
  mismatch: [{ status: 422 }],
  mismatchInFlight: [{ status: 422 }, { status: 409 }],
  stored: { validation: ["stored"], failedBeforeEffect: ["stored"], declined: ["stored"] },
  retentionMs: 86_400_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
