/**
 * A replay is 200 and marked. Keys have at most 36 characters, so the harness sends nothing but UUIDs. They never expire, which
 * is a year here.
 */
import type { Contract } from "../model/target/contract.ts";

export const alpacaBroker: Contract = {
  id: "alpaca-broker",
  title: "Alpaca Broker",
  source: "https://docs.alpaca.markets/us/v1.1/changelog/2026-11-27-idempotency-key-93e4c80",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: 36,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: true,
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [200], headers: [], marker: { header: "idempotency-replayed", value: "true" } },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: [{ status: 422 }],
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 31_536_000_000,
  afterRetention: ["kept"],
  leaseMs: "undocumented",
  internalHeaders: ["idempotency-replayed"],
  levels: {},
};
