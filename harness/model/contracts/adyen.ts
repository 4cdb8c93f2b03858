/**
 * A duplicate of a running request gets 422 or 409 with error code 704. Every response echoes the key header, so that
 * header does not identify a replay. Keys are kept for 7 to 14 days.
 */
import { profile } from "./profile.ts";

export const adyen = profile({
  id: "adyen",
  title: "Adyen",
  source: "https://docs.adyen.com/development-resources/api-idempotency",
  asOf: "2026-12-01",
  key: { placement: { header: "idempotency-key" }, maxLength: 64, missing: "executes", format: "visible-ascii" },
  replay: { body: "verbatim" },
  inFlight: {
    answers: [
      { status: 422, pointer: "/errorCode", value: "704" },
      { status: 409, pointer: "/errorCode", value: "704" },
    ],
  },
  retentionMs: 604_800_000,
  // Only a recommendation, because Adyen does not document the response to a reused key with a different payload.
  levels: { "no-replay-across-mismatch": "should" },
});
