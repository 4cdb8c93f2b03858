/**
 * The opposite of v1 after a failure: a retry runs failed work again and gets an updated answer. A success is not repeated.
 * Keys count for POST and DELETE.
 */
import type { Contract } from "../model/target/contract.ts";

export const stripeV2: Contract = {
  id: "stripe-v2",
  title: "Stripe API v2",
  source: "https://docs.stripe.com/api-v2-overview#idempotency",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: 255,
    missing: "executes",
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
  stored: { validation: ["released"], failedBeforeEffect: ["released"], declined: "undocumented" },
  retentionMs: 2_592_000_000,
  afterRetention: ["new"],
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
