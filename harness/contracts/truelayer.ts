/**
 * The page says that another payload gets an error, and not which one. It does not show what a retry gets.
 */
import type { Contract } from "../model/target/contract.ts";

export const truelayer: Contract = {
  id: "truelayer",
  title: "TrueLayer Payments v3",
  source: "https://docs.truelayer.com/docs/add-idempotency-to-your-payments-requests.md",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: "undocumented",
    missing: "undocumented",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "current-state", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: [{ status: 400 }, { status: 409 }, { status: 422 }],
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 2_592_000_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
