/**
 * The expired IETF draft. The key is a structured field string, so it is quoted (section 2.1). The statuses 400, 422,
 * and 409 are a SHOULD (section 2.7), and comparing payloads is optional (section 2.4). The draft leaves lease,
 * retention, scope, and stored errors to each resource.
 */
import { profile } from "./profile.ts";

export const ietf07 = profile({
  id: "ietf-07",
  title: "IETF draft, Idempotency-Key header, version 07",
  source: "https://datatracker.ietf.org/doc/draft-ietf-httpapi-idempotency-key-header/",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key", quoted: true }, missing: [{ status: 400 }], format: "visible-ascii" },
  replay: { body: "verbatim" },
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
