/**
 * A replay is 200 and marked. Keys have at most 36 characters, so Idemproof sends nothing but UUIDs. They never expire,
 * which is a year here.
 */
import { profile } from "./profile.ts";

export const alpacaBroker = profile({
  id: "alpaca-broker",
  title: "Alpaca Broker",
  source: "https://docs.alpaca.markets/us/v1.1/changelog/2026-11-27-idempotency-key-93e4c80",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: 36,
    missing: "executes",
    caseSensitive: true,
    format: "uuid",
  },
  replay: { body: "verbatim", statuses: [200], marker: { header: "idempotency-replayed", value: "true" } },
  mismatch: [{ status: 422 }],
  retentionMs: 31_536_000_000,
  afterRetention: ["kept"],
  internalHeaders: ["idempotency-replayed"],
});
