/**
 * The key is a field of the body. Balances, cards, and profiles take theirs in the header `X-idempotence-uuid` instead.
 */
import { profile } from "./profile.ts";

export const wiseTransfers = profile({
  id: "wise-transfers",
  title: "Wise transfers",
  source: "https://docs.wise.com/api-reference/2026q3/standard-transfer/transfercreate",
  asOf: "2026-12-01",
  key: { placement: { body: "/customerTransactionId" }, format: "uuid" },
  replay: { body: "current-state" },
  // The documentation does not say what a different payload gets.
  levels: { "no-replay-across-mismatch": "should" },
});
