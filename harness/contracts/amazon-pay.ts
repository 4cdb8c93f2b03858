/**
 * The key has at most 32 characters, so the harness sends UUIDs without their dashes. Answers are kept for good, which is a year
 * here.
 */
import type { Contract } from "../model/target/contract.ts";

export const amazonPay: Contract = {
  id: "amazon-pay",
  title: "Amazon Pay",
  source: "https://developer.amazon.com/docs/amazon-pay-api-v2/idempotency.html",
  asOf: "2026-12-01",
  key: {
    placement: { header: "x-amz-pay-idempotency-key" },
    maxLength: 32,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 31_536_000_000,
  afterRetention: ["kept"],
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
