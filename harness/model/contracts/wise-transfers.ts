/**
 * For transfers, the key is a field of the body. Wise's balance, card, and profile APIs use the header
 * `X-idempotence-uuid` instead.
 */
import { profile } from "./profile.ts";

export const wiseTransfers = profile({
  id: "wise-transfers",
  title: "Wise transfers",
  source: "https://docs.wise.com/api-reference/2026q3/standard-transfer/transfercreate",
  asOf: "2026-12-01",
  key: { placement: { body: "/customerTransactionId" }, format: "uuid" },
  replay: { body: "current-state" },
  // Only a recommendation, because Wise does not document the response to a reused key with a different payload.
  levels: { "no-replay-across-mismatch": "should" },
});
