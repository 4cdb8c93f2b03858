/**
 * The key is a field of the body, unique to each endpoint. Neither retention nor concurrency is published. A used key with
 * other parameters gets the error IDEMPOTENCY_KEY_REUSED, whose status is not published either.
 */
import type { Contract } from "../model/target/contract.ts";

export const squarePayments: Contract = {
  id: "square-payments",
  title: "Square payments",
  source: "https://developer.squareup.com/docs/build-basics/common-api-patterns/idempotency",
  asOf: "2026-12-01",
  key: {
    placement: { body: "/idempotency_key" },
    maxLength: 45,
    missing: [{ status: 400 }],
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: ["separate"], query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: [{ status: 400 }, { status: 409 }, { status: 422 }],
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
