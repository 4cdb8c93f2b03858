/**
 * A key creates at most one object. The same arguments get that object again, others a 409 that names it.
 */
import type { Contract } from "../model/target/contract.ts";

export const increase: Contract = {
  id: "increase",
  title: "Increase",
  source: "https://increase.com/documentation/idempotency-keys",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: 200,
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: {
    body: "current-state",
    statuses: [200],
    headers: [],
    marker: { header: "idempotent-replayed", value: "true" },
  },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: [{ status: 409, pointer: "/type", value: "idempotency_key_already_used_error" }],
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: ["idempotent-replayed"],
  levels: {},
};
