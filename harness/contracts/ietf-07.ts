/**
 * The expired IETF draft. The key is a string of a structured field, so it stands in quotes (section 2.1). 400, 422, and
 * 409 are a SHOULD (section 2.7), and a target may compare payloads or not (section 2.4). The draft leaves lease,
 * retention, scope, and stored errors to the resource.
 */
import type { Contract } from "../model/target/contract.ts";

export const ietf07: Contract = {
  id: "ietf-07",
  title: "IETF draft, Idempotency-Key header, version 07",
  source: "https://datatracker.ietf.org/doc/draft-ietf-httpapi-idempotency-key-header/",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key", quoted: true },
    maxLength: "undocumented",
    missing: [{ status: 400 }],
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "visible-ascii",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: [{ status: 409 }], retryAfter: "optional" },
  mismatch: [{ status: 422 }],
  mismatchInFlight: [{ status: 422 }, { status: 409 }],
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {
    "missing-key-is-rejected": "should",
    "no-replay-across-mismatch": "should",
    "every-outcome-field-is-fingerprinted": "should",
    "duplicates-get-a-promised-answer": "should",
  },
};
