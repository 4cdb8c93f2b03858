/**
 * A retry gets 201 with the resource's current status. A different payload must not change the resource, and each bank
 * chooses the response to it.
 */
import { profile } from "./profile.ts";

export const openBankingUk = profile({
  id: "open-banking-uk",
  title: "Open Banking UK, read/write API v4.0",
  source: "https://github.com/OpenBankingUK/read-write-api-docs-pub",
  asOf: "2026-12-01",
  key: {
    placement: { header: "x-idempotency-key" },
    maxLength: 40,
    missing: [{ status: 400 }],
    format: "visible-ascii",
  },
  replay: { body: "current-state" },
  retentionMs: 86_400_000,
  levels: { "no-replay-across-mismatch": "should" },
});
