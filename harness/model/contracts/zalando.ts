/**
 * Zalando's API guideline stores both successful and failed responses. Comparing requests is optional, and it
 * recommends 400 for a key reused with a different request. The header has the format `uuid`.
 */
import { profile } from "./profile.ts";

export const zalando = profile({
  id: "zalando",
  title: "Zalando REST guideline 230",
  source: "https://opensource.zalando.com/restful-api-guidelines/#230",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, missing: "executes", format: "uuid" },
  replay: { body: "verbatim" },
  mismatch: [{ status: 400 }],
  stored: { validation: ["stored"], failedBeforeEffect: ["stored"] },
  retentionMs: 86_400_000,
  afterRetention: ["new"],
  levels: { "no-replay-across-mismatch": "should", "every-outcome-field-is-fingerprinted": "should" },
});
