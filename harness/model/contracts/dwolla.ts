/**
 * A retry gets 201 with the first response, or 409 while the first request is in progress. The response to a different
 * payload is undocumented.
 */
import { profile } from "./profile.ts";

export const dwolla = profile({
  id: "dwolla",
  title: "Dwolla",
  source: "https://developers.dwolla.com/docs/api-reference/api-fundamentals/idempotency-key.md",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, missing: "executes", format: "visible-ascii" },
  replay: { body: "verbatim" },
  inFlight: { answers: [{ status: 409 }] },
  retentionMs: 86_400_000,
  // Only a recommendation, because Dwolla does not document the response to a reused key with a different payload.
  levels: { "no-replay-across-mismatch": "should" },
});
