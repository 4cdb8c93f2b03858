/**
 * A replay has status 200 and a marker header. Keys have at most 36 characters, so Idemproof sends only UUIDs. Keys
 * never expire, which this profile models as one year.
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
