/**
 * The key is a field of the body. Bank transfers keep it for at least seven days, and authorisations of a transfer for 48
 * hours: those need a `retentionMs` of their own.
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
  // The documentation does not say what a different payload gets.
  levels: { "no-replay-across-mismatch": "should" },
});
