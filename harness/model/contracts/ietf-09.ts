/**
 * The draft of November 2026. Keys match only if they are exactly equal. A target without fingerprints treats any
 * request with a used key as a duplicate. A retry's response must be consistent with the completed operation, but need
 * not have the same bytes. As in version 07, the statuses 400, 409, and 422 are a SHOULD.
 */
import { profile } from "./profile.ts";

export const ietf09 = profile({
  id: "ietf-09",
  title: "IETF draft, Idempotency-Key header, version 09",
  source: "https://www.ietf.org/archive/id/draft-ietf-httpapi-idempotency-key-header-09.html",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key", quoted: true },
    missing: [{ status: 400 }],
    caseSensitive: true,
    format: "visible-ascii",
  },
  replay: { body: "current-state", statuses: [200] },
  inFlight: { answers: [{ status: 409 }] },
  mismatch: [{ status: 422 }],
  mismatchInFlight: [{ status: 422 }, { status: 409 }],
  levels: {
    "missing-key-is-rejected": "should",
    "no-replay-across-mismatch": "should",
    "every-outcome-field-is-fingerprinted": "should",
    "duplicates-get-a-promised-answer": "should",
  },
});
