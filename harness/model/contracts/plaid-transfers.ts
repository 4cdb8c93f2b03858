/**
 * The key is a field of the body. Plaid keeps it for at least seven days for bank transfers. Transfer authorisations
 * keep it for 48 hours, so they must override `retentionMs`.
 */
import { profile } from "./profile.ts";

export const plaidTransfers = profile({
  id: "plaid-transfers",
  title: "Plaid bank transfers",
  source: "https://www.plaid.com/docs/bank-transfers/idempotency-and-retries/",
  asOf: "2026-12-01",
  key: { placement: { body: "/idempotency_key" }, format: "visible-ascii" },
  replay: { body: "current-state" },
  retentionMs: 604_800_000,
  // Only a recommendation, because Plaid does not document the response to a reused key with a different payload.
  levels: { "no-replay-across-mismatch": "should" },
});
